import { render } from 'preact';
import { Page } from './view/page';

const place = document.getElementById('page');
if (place !== null) render(<Page />, place);
