import { patch, test } from './build.mjs';

const QUEUE = 'nats/service/emit-queue';

/** Mutants of the rules for callers that use NestJS. */
export const NEST_CALLERS = [
  {
    name: 'plain-message-emitted',
    section: '13.14',
    rule: "Only Nest's envelope is executed without a reply subject.",
    patches: [
      patch(
        'nats/service/service-endpoint',
        'if (nest !== undefined) this.enqueue(message, nest);',
        'void this.options.handler({});',
      ),
    ],
    killers: [test('nats/service/nats-service-strategy.full', 'ignores a message without a reply subject')],
  },
  {
    name: 'emitted-calls-unlimited',
    section: '13.14',
    rule: 'The number of emitted calls that wait is limited.',
    patches: [patch(QUEUE, 'this.size >= EMIT_LIMITS.calls || ', '')],
    killers: [test(QUEUE)],
  },
  {
    name: 'emitted-bytes-unlimited',
    section: '13.14',
    rule: 'The size of the emitted calls that wait is limited.',
    patches: [patch(QUEUE, ' || this.bytes + call.bytes > EMIT_LIMITS.bytes', '')],
    killers: [test(QUEUE)],
  },
  {
    name: 'emitted-call-repeated',
    section: '13.14',
    rule: 'An emitted call that may have been executed is not repeated.',
    patches: [patch(QUEUE, " && thrown.code === 'OVERLOADED'", '')],
    killers: [test(QUEUE)],
  },
  {
    name: 'arguments-hide-state',
    section: '15.2',
    rule: 'An instance whose fields may not be its whole content is no argument.',
    patches: [patch('shared-state/tickets/arguments', ' || hasInheritedMembers(prototype)', '')],
    killers: [test('shared-state/tickets/arguments')],
  },
];
