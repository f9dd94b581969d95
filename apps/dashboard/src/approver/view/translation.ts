import { type ComponentChildren, toChildArray, type VNode } from 'preact';

type Props = { readonly children?: ComponentChildren };

const textIn = ({ children }: Props): string =>
  toChildArray(children)
    .map((child) => (typeof child === 'object' ? `<${textIn(child.props)}>` : String(child)))
    .join('');

/**
 * Makes Preact replace an element whose text changes. A browser's translation swaps the text nodes for its own, so an
 * update of the original nodes would never appear, and the page would keep showing an outdated status.
 */
export function keyByText(node: VNode): void {
  if (typeof node.type !== 'string') return;
  const hasText = toChildArray(node.props.children).some((child) => typeof child !== 'object');
  if (hasText) node.key = `${String(node.key ?? '')} ${textIn(node.props)}`;
}
