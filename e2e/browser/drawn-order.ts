/** A script that returns, for each visible "9000 10" on the page, whether 9000 is drawn first. */
export const DRAWN_IN_ORDER = `(() => {
  const drawn = [];
  const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  while (texts.nextNode()) {
    const node = texts.currentNode;
    const boxAt = (offset) => {
      const range = new Range();
      range.setStart(node, offset);
      range.setEnd(node, offset + 1);
      return range.getBoundingClientRect();
    };
    for (const { index } of node.data.matchAll(/9000 10/g)) {
      const first = boxAt(index);
      const second = boxAt(index + 5);
      if (first.width > 0) drawn.push(first.left < second.left || first.bottom <= second.top);
    }
  }
  return drawn;
})()`;

/**
 * Returns a script that finds each occurrence of `text`, and lists its character indexes in visual order, left to
 * right.
 */
export const drawnOrder = (text: string): string => `(() => {
  const characters = [];
  const nodes = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  while (nodes.nextNode())
    for (let offset = 0; offset < nodes.currentNode.length; offset++) characters.push([nodes.currentNode, offset]);
  const leftOf = ([node, offset]) => {
    const range = new Range();
    range.setStart(node, offset);
    range.setEnd(node, offset + 1);
    return range.getBoundingClientRect().left;
  };
  const all = characters.map(([node, offset]) => node.data[offset]).join('');
  return [...all.matchAll(${JSON.stringify(text)})].map(({ index, 0: found }) => {
    const lefts = characters.slice(index, index + found.length).map(leftOf);
    return [...lefts.keys()].sort((a, b) => lefts[a] - lefts[b]);
  });
})()`;
