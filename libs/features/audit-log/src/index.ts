export { agreedHeadsOf } from './agreed-head';
export { ArchiveProver } from './archive-prover';
export { FIRST, isChainError, LogChain, readEntry, type ChainBase, type ChainError } from './chain';
export {
  type DamagedRange,
  damageEvent,
  type DamageStatement,
  describeRange,
  isCovered,
  limitRanges,
  mergeRanges,
  type Placeholder,
  placeholderIn,
  rangesSince,
  signedDamage,
} from './damage';
export { type LogEntry, type LogEvent } from './entry';
export { classOf, ENTRY_CLASSES, type EntryClass, Repetitions } from './entry-class';
export {
  encodeGrowth,
  validateGrowth,
  validateHead,
  growthIn,
  readGrowth,
  signedHead,
  signHead,
  type HeadBasis,
  type LogGrowth,
  type LogHead,
} from './head';
export {
  baseOf,
  validateReceipts,
  isIncluded,
  isProvenBy,
  keptShape,
  pruningReceipt,
  signedReceipt,
  type KeptEntry,
  type PruningReceipt,
} from './receipt';
export { logName, parseLogName, RESTORES_MAX } from './log-name';
export { lostHeadIn, restoreEvent, type RestoreGap, restoreGapIn, validateGaps } from './restore-gap';
export { TICKET_SOURCE, ticketEvent, type TicketNote, ticketNoteIn } from './ticket-note';
export { type EntrySummary, summaryOf, type Topic } from './entry-summary';
export { describeEvent, type EntryDescription } from './entry-description';
export { type EntryTerms, termsOf } from './entry-terms';
export { responseIn, threatIn } from './guard-notes';
export { type LogQuery, matchesQuery, SEARCHED_KINDS, summaryFilter, ticketTermsFilter } from './log-query';
export {
  type FinishedTicket,
  finishedTicketIn,
  isRunning,
  type LoggedTicket,
  runningTicketIn,
  loggedTicketIn,
  votesOf,
} from './finished-ticket';
export {
  namesIn,
  namesInQuery,
  type NamingQuery,
  similarNames,
  type UnknownName,
  unknownNameIn,
  unknownNameText,
} from './known-names';
export { changesOpenTickets, openTicketsAfter, timeProvenBy } from './open-tickets';
export { TicketGaps } from './ticket-gaps';
export { LISTED_NAMES_MAX, signedTicketPage, type TicketPage } from './ticket-page';
export {
  isCarried,
  isInPeriod,
  isSelected,
  type ListedAs,
  listedAs,
  mayBeCarried,
  mayBeSelected,
  type TicketQuery,
} from './ticket-query';
export { ChainVerifier, validateAgainstHeads, verifyLog, type KnownHeads } from './verify';
