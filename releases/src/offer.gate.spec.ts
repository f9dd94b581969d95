import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { breaksOf } from './breaks';
import { offeredNow, releasedOffer, type Offer } from './offer';

/** Each deliberate break, with a part of its upgrade step in the changelog. */
const NAMED_BREAKS = {
  'concordat audit log export: the option --without-archive is gone': 'has no `--without-archive`',
  'client: the export signSuccession is gone': '`signSuccession` is removed',
};

it('the documented interface of the newest release still works, apart from what the changelog names', () => {
  const { offer, refused } = offeredNow();
  expect([...breaksOf(releasedOffer(), offer), ...refused]).toEqual(Object.keys(NAMED_BREAKS));
  const changelog = readFileSync(join(__dirname, '../../CHANGELOG.md'), 'utf8');
  expect(Object.values(NAMED_BREAKS).filter((step) => !changelog.includes(step))).toEqual([]);
});

/**
 * A version of a type in which all nested fields are writable. Tests use it to modify the description of a release's
 * interface.
 */
type Draft<T> = { -readonly [K in keyof T]: Draft<T[K]> };
const propose = (offer: Draft<Offer>) => offer.http['consensus-node']!['POST /api/v1/propose']!;
const scale = (offer: Draft<Offer>) => offer.commands['proposal submit']!;

describe('the backward compatibility check', () => {
  const broken: readonly { name: string; change: (offer: Draft<Offer>) => unknown; says: string }[] = [
    {
      name: 'a removed route',
      change: ({ http }) => delete http['validator']!['GET /health'],
      says: 'validator: GET /health is gone',
    },
    {
      name: 'a removed query parameter',
      change: (offer) => delete propose(offer).parameters['query wait'],
      says: 'query wait is gone',
    },
    {
      name: 'a removed request field',
      change: (offer) => delete propose(offer).body['metadata'],
      says: 'metadata is gone',
    },
    {
      name: 'a request field that becomes required',
      change: (offer) => (propose(offer).body['priority']!.required = true),
      says: 'priority must be given',
    },
    {
      name: 'a new required request field',
      change: (offer) => (propose(offer).body['reason'] = { type: 'string', required: true }),
      says: 'reason must be given',
    },
    {
      name: 'a lower maximum for a request field',
      change: (offer) => (propose(offer).body['timeout_ms']!.maximum = 30_000),
      says: 'maximum is stricter',
    },
    {
      name: 'a removed enum value',
      change: (offer) => (propose(offer).body['priority']!.enum = ['low', 'normal', 'high']),
      says: 'the value critical is gone',
    },
    {
      name: 'a request field whose type changes',
      change: (offer) => (propose(offer).body['timeout_ms']!.type = 'string'),
      says: 'must be string',
    },
    {
      name: 'a removed response field',
      change: (offer) => delete propose(offer).answers['200']!['proposal_id'],
      says: '200: proposal_id is gone',
    },
    {
      name: 'a response field that becomes optional',
      change: (offer) => (propose(offer).answers['200']!['proposal_id']!.required = false),
      says: 'proposal_id may be missing',
    },
    {
      name: 'a response field whose type changes',
      change: (offer) => (propose(offer).answers['200']!['proposal_id']!.type = 'integer | string'),
      says: 'proposal_id was string and is integer | string',
    },
    {
      name: 'a removed NATS operation',
      change: ({ nats }) => nats['consensus-node']!.shift(),
      says: 'consensus-node: the verb',
    },
    {
      name: 'a removed CLI command',
      change: ({ commands }) => delete commands['audit log tail'],
      says: 'concordat audit log tail is gone',
    },
    {
      name: 'a removed CLI option',
      change: (offer) => delete scale(offer).options['--wait'],
      says: 'the option --wait is gone',
    },
    {
      name: 'a CLI option that becomes required',
      change: (offer) => (scale(offer).options['--cert'] = { value: 'required', mandatory: true }),
      says: 'the option --cert must be given',
    },
    {
      name: 'a removed choice of a CLI option',
      change: (offer) => scale(offer).options['--priority']!.choices!.pop(),
      says: 'the choice critical is gone',
    },
    {
      name: 'a new required CLI argument',
      change: (offer) => scale(offer).arguments.push({ required: true, variadic: false }),
      says: 'needs another argument',
    },
    {
      name: 'a removed client export',
      change: ({ client }) => client.exports.pop(),
      says: 'client: the export',
    },
    {
      name: 'a removed client method',
      change: ({ client }) => client.methods.pop(),
      says: 'client: the method',
    },
    {
      name: 'a removed metric',
      change: ({ metrics }) => delete metrics['consensus-node']!['byzantine_detections'],
      says: 'byzantine_detections is gone',
    },
    {
      name: 'a removed metric label',
      change: ({ metrics }) => metrics['consensus-node']!['byzantine_detections']!.pop(),
      says: 'byzantine_detections: kind is gone',
    },
    { name: 'a removed error code', change: ({ errors }) => errors.pop(), says: 'the error code' },
    { name: 'a removed settings profile', change: ({ profiles }) => profiles.pop(), says: 'the profile' },
  ];

  it.each(broken)('reports $name', ({ change, says }) => {
    const offer = releasedOffer() as Draft<Offer>;
    change(offer);
    const found = breaksOf(releasedOffer(), offer);
    expect(found).toHaveLength(1);
    expect(found[0]).toContain(says);
  });

  it('accepts additions to the interface', () => {
    const offer = releasedOffer() as Draft<Offer>;
    propose(offer).body['reason'] = { type: 'string' };
    propose(offer).body['priority']!.enum!.push('whenever');
    propose(offer).answers['200']!['reason_given'] = { type: 'string', required: true };
    scale(offer).options['--reason'] = { value: 'required' };
    offer.nats['consensus-node']!.push('another');
    offer.metrics['consensus-node']!['byzantine_detections']!.push('another');
    expect(breaksOf(releasedOffer(), offer)).toEqual([]);
  });
});
