import { crash, SANDBOX_LIMITS } from '../limits';
import { GUEST_OFFSET, PAGE_SHIFT } from './snippets';

export const PAGE_BYTES = 2 ** PAGE_SHIFT;
const PAGES = SANDBOX_LIMITS.memory_bytes / PAGE_BYTES;
/** A store marks only the page in which it begins, so the copy of a page includes the start of the next page. */
const OVERLAP_BYTES = 8;

/** The content of the memory, as the pages that differ from the base image. */
export type Image = ReadonlyMap<number, Uint8Array>;

export const BASE_IMAGE: Image = new Map();

/** The memory of an instrumented binary. It restores an image by copying only the pages that can differ. */
export class GuestMemory {
  readonly bytes: Uint8Array;
  private readonly words: DataView;
  private readonly marks: Uint8Array;
  private readonly markWords: Int32Array;
  /** The pages of the base image that are not zero. */
  private base = BASE_IMAGE;
  /** Invariant: each byte that differs from this image is in a marked page or in its overlap. */
  private current = BASE_IMAGE;

  constructor(buffer: ArrayBuffer) {
    this.bytes = new Uint8Array(buffer, GUEST_OFFSET);
    this.words = new DataView(buffer, GUEST_OFFSET);
    this.marks = new Uint8Array(buffer, 0, PAGES);
    this.markWords = new Int32Array(buffer, 0, PAGES / 4);
  }

  /** Returns the pages that were written since the last restore. */
  dirtyPages(): number[] {
    const { marks, markWords } = this;
    const pages: number[] = [];
    for (let word = 0; word < markWords.length; word++) {
      if (markWords[word] === 0) continue;
      for (let page = 4 * word; page < 4 * word + 4; page++) if (marks[page] !== 0) pages.push(page);
    }
    return pages;
  }

  /** Writes bytes and a final NUL at an address that the engine chose. */
  write(address: number, bytes: Uint8Array): void {
    const end = address + bytes.length;
    if (address <= 0 || end >= this.bytes.length) crash();
    this.marks.fill(1, address >> PAGE_SHIFT, (end >> PAGE_SHIFT) + 1);
    this.bytes.set(bytes, address);
    this.bytes[end] = 0;
  }

  /** Returns a view of the bytes from an address that the engine chose up to the next NUL. */
  read(address: number): Uint8Array {
    const end = address > 0 ? this.bytes.indexOf(0, address) : -1;
    return end < 0 ? crash() : this.bytes.subarray(address, end);
  }

  /** Returns the signed 32-bit integer at an address that the engine chose. */
  word(address: number): number {
    return address > 0 && address + 4 <= this.bytes.length ? this.words.getInt32(address, true) : crash();
  }

  /** Makes the present content the base image. The data segments, which no store has marked, end at `dataEnd`. */
  captureBase(dataEnd: number): void {
    this.marks.fill(1, 0, Math.ceil(dataEnd / PAGE_BYTES));
    this.base = this.capture();
  }

  /** Returns the present content. The last restore must have been to the base image. */
  capture(): Image {
    const image = new Map<number, Uint8Array>();
    for (const page of new Set(this.dirtyPages().flatMap((dirty) => [dirty - 1, dirty, dirty + 1]))) {
      if (page >= 0 && differs(this.view(page), this.base.get(page))) image.set(page, this.view(page).slice());
    }
    return image;
  }

  /** Each step keeps the invariant, so the next restore is exact even if the host fails during this one. */
  restore(image: Image): void {
    if (image !== this.current) {
      for (const page of this.current.keys()) this.marks[page] = 1;
      for (const page of image.keys()) this.marks[page] = 1;
      this.current = image;
    }
    // On some processors, a store across the end of the memory writes its first bytes before it traps.
    this.marks[PAGES - 1] = 1;
    for (const page of this.dirtyPages()) {
      const saved = image.get(page) ?? this.base.get(page);
      if (saved === undefined) this.view(page).fill(0);
      else this.bytes.set(saved, page * PAGE_BYTES);
      this.marks[page] = 0;
    }
  }

  private view(page: number): Uint8Array {
    return this.bytes.subarray(page * PAGE_BYTES, (page + 1) * PAGE_BYTES + OVERLAP_BYTES);
  }
}

function differs(page: Uint8Array, saved: Uint8Array | undefined): boolean {
  for (let index = 0; index < page.length; index++) if (page[index] !== (saved?.[index] ?? 0)) return true;
  return false;
}
