import { join } from 'node:path';
import { type Page } from 'playwright-core';
import { expectAccessible } from './live-page';

/** The directory for a screenshot of each audited screen. If it is not set, none are taken. */
const SCREENS_DIR = process.env['SCREENS_DIR'];
const SCREENS = [
  { width: 1_280, height: 860 },
  { width: 390, height: 844 },
  { width: 320, height: 568 },
];

/**
 * A script that lists the texts that leave the screen sideways, or a box that clips them. A box may shorten its text if
 * it shows an ellipsis, and may scroll vertically. Text for screen readers has a `clip-path`.
 */
const CUT_OFF_TEXTS = `(() => {
  const cut = [];
  const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  next: while (texts.nextNode()) {
    const node = texts.currentNode;
    const range = new Range();
    range.selectNodeContents(node);
    const text = range.getBoundingClientRect();
    if (text.width === 0 || node.data.trim() === '' || !node.parentElement.checkVisibility()) continue;
    // A space at the end of a wrapped line may hang over the edge of its box.
    const slack = getComputedStyle(node.parentElement).whiteSpace === 'pre-wrap' && node.data.includes(' ') ? Infinity : 1;
    const leaves = ({ left, right }) => text.left < left - 1 || text.right > right + slack;
    let isCut = leaves({ left: 0, right: document.documentElement.clientWidth });
    for (let box = node.parentElement; box !== document.body; box = box.parentElement) {
      const { clipPath, textOverflow, webkitLineClamp, overflowX } = getComputedStyle(box);
      if (clipPath !== 'none' || textOverflow === 'ellipsis' || webkitLineClamp !== 'none') continue next;
      if (overflowX !== 'visible') isCut ||= leaves(box.getBoundingClientRect()) || box.scrollWidth > box.clientWidth + 1;
    }
    if (isCut) cut.push(node.data.slice(0, 80));
  }
  return cut;
})()`;

/** Resolves when the page has been drawn again. */
const NEXT_FRAME = 'new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve)))';

/**
 * Audits what the page shows on a desktop and on two phones: no text is cut off, the page does not scroll sideways, and
 * axe-core passes in both themes. Saves `NAME-WIDTH-THEME.png` in SCREENS_DIR, if that is set.
 */
export async function auditScreens(page: Page, name: string): Promise<void> {
  const before = page.viewportSize();
  for (const screen of SCREENS) {
    const { width } = screen;
    await page.setViewportSize(screen);
    await page.evaluate(NEXT_FRAME);
    for (const colorScheme of ['dark', 'light'] as const) {
      await page.emulateMedia({ colorScheme });
      if (SCREENS_DIR !== undefined)
        await page.screenshot({ path: join(SCREENS_DIR, `${name}-${width}-${colorScheme}.png`), fullPage: true });
      // Both phones have the same styles.
      if (width !== 390) await expectAccessible(page);
    }
    const cutOff = await page.evaluate(CUT_OFF_TEXTS);
    const pageWidth = await page.evaluate('document.documentElement.scrollWidth');
    expect({ name, pageWidth, cutOff }).toEqual({ name, pageWidth: width, cutOff: [] });
  }
  if (before !== null) await page.setViewportSize(before);
}
