import { options, render } from 'preact';
import { Page } from './view/page';
import { keyByText } from './view/translation';

options.vnode = keyByText;
document.getElementById('loading')?.remove();
const place = document.getElementById('page');
if (place !== null) render(<Page />, place);
