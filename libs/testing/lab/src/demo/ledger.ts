import { appendFileSync, existsSync, readFileSync } from 'node:fs';

/** A payment that an agent requests. */
export interface Payment {
  readonly invoice: number;
  /** In cents. */
  readonly amount: number;
}

/** One line of a ledger. */
export interface Booking extends Payment {
  /** The line's number, starting at 1. */
  readonly booking: number;
}

/**
 * The demo's bank: a file with one JSON line per payment. It does not know about tickets, and records every payment
 * that it receives.
 */
export class Ledger {
  constructor(readonly file: string) {}

  /** Records a payment, which stands for an irreversible transfer of money. */
  record({ invoice, amount }: Payment): Booking {
    const booking = { booking: this.all().length + 1, invoice, amount };
    appendFileSync(this.file, `${JSON.stringify(booking)}\n`);
    return booking;
  }

  /** Returns all payments that were made for an invoice. */
  bookingsOf(invoice: number): Booking[] {
    return this.all().filter((booking) => booking.invoice === invoice);
  }

  private all(): Booking[] {
    const lines = existsSync(this.file) ? readFileSync(this.file, 'utf8').split('\n') : [];
    return lines.filter((line) => line !== '').map((line) => JSON.parse(line) as Booking);
  }
}
