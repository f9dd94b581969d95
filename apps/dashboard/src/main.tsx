import { render } from 'preact';
import { followAddress } from './feed/place';
import { Store } from './feed/store';
import { restoreTheme } from './feed/theme';
import { isOldBrowser, OldBrowser } from './view/old-browser';
import { Page } from './view/page';

restoreTheme();
const place = document.getElementById('page');
if (place !== null && isOldBrowser) render(<OldBrowser />, place);
else if (place !== null) {
  const store = new Store((state) => render(<Page state={state} />, place));
  // The store has read the fragment, which this call removes.
  followAddress();
  render(<Page state={store.state} />, place);
  store.start();
}
