/** One page of a list. The first page has no cursor. */
export interface ListPage {
  readonly cursor: string | undefined;
  /** Undefined if the reader has not come from the first page. */
  readonly number: number | undefined;
}

/** Remembers how the reader came to each page of a list, because a cursor leads only forwards. */
export class PageTrail {
  private readonly previous = new Map<string, ListPage>();

  /** Records that the page with the cursor `next` follows `page`. `list` identifies the list and its filter. */
  follow(list: string, page: ListPage, next: string): void {
    this.previous.set(JSON.stringify([list, next]), page);
  }

  /** Returns the page with a cursor, and the page to go back to. That is the first page if the previous one is unknown. */
  at(list: string, cursor: string | undefined): ListPage & { readonly back?: Pick<ListPage, 'cursor'> } {
    if (cursor === undefined) return { cursor, number: 1 };
    const previous = this.previous.get(JSON.stringify([list, cursor]));
    if (previous?.number === undefined) return { cursor, number: undefined, back: { cursor: undefined } };
    return { cursor, number: previous.number + 1, back: { cursor: previous.cursor } };
  }
}
