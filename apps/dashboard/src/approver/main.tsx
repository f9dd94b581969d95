import { options, render } from 'preact';
import { isOldBrowser, OldBrowser } from '../view/old-browser';
import { Page } from './view/page';
import { keyByText } from './view/translation';

options.vnode = keyByText;
document.getElementById('loading')?.remove();
const place = document.getElementById('page');
if (place !== null) render(isOldBrowser ? <OldBrowser /> : <Page />, place);
