import type { AnswerOf } from '@concordat/api';

// Short type names for parts of the server's responses.

export type PageAnswer = AnswerOf<'get_page'>;
export type SwarmStatus = AnswerOf<'get_cluster_status'>;
export type NodeStatus = SwarmStatus['node_statuses'][number];
export type ListedDecision = NonNullable<PageAnswer['decisions']>['recent'][number];
export type Threat = AnswerOf<'list_threats'>['proven'][number];
export type LocalState = NonNullable<PageAnswer['local']>;
export type SecurityEvent = AnswerOf<'list_security_events'>['events'][number];
export type StateAnswer = AnswerOf<'get_page_state'>;
export type Lock = StateAnswer['locks']['locks'][number];
export type Claim = Lock['holders'][number];
export type Entry = NonNullable<AnswerOf<'get_page_key'>['entry']>;
export type ClientsAnswer = AnswerOf<'get_page_clients'>;
export type Client = ClientsAnswer['clients'][number];
export type QuotaReport = ClientsAnswer['quotas'][number];
export type AppSummary = AnswerOf<'get_page_apps'>['apps'][number];
export type AppAnswer = AnswerOf<'get_page_app'>;
export type TicketsAnswer = AnswerOf<'get_page_tickets'>;
export type AskedTicket = TicketsAnswer['asked']['tickets'][number];
export type Ticket = TicketsAnswer['unsure']['tickets'][number];
export type Budget = TicketsAnswer['budgets'][number];
export type Halt = TicketsAnswer['halts'][number];
export type ChangeCheck = AnswerOf<'check_change'>;
export type ChangesAnswer = AnswerOf<'get_page_changes'>;
export type PendingChange = ChangesAnswer['changes'][number];
export type WhyAnswer = AnswerOf<'explain_proposal'>;
export type LogSearchAnswer = AnswerOf<'search_page_log'>;
export type EntryProofAnswer = AnswerOf<'get_page_log_proof'>;
