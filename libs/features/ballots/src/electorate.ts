import { fromBase64Url, toBase64Url, unlessThrown } from '@concordat/protocol';
import { isText, isWhole } from './json-checks';
import { refuse, type BallotRefusal } from './refusal';

/** The maximum number of voters in a ballot. */
export const VOTERS_MAX = 1000;
/** The size of a voter's Ed25519 public key. */
export const VOTER_KEY_BYTES = 32;
/** The maximum weight of a voter. */
export const VOTER_WEIGHT_MAX = 1000;
/** The maximum number of characters in a voter's name or in a tag's value. */
export const VOTER_NAME_LENGTH_MAX = 64;

/**
 * The attributes by which voters can be grouped. Voters that share one, such as the same model, tend to make the same
 * mistakes.
 */
export const VOTER_TAGS = ['model', 'provider', 'operator', 'host'] as const;
export type VoterTag = (typeof VOTER_TAGS)[number];

/** A voter in a ballot's electorate. */
export interface BallotVoter {
  /** The voter's Ed25519 public key. */
  readonly key: Uint8Array;
  /** A display name. */
  readonly name?: string;
  /** The voter's weight, from 2 to VOTER_WEIGHT_MAX. Omitted for the default weight of 1. */
  readonly weight?: number;
  /** Attributes of the voter, such as the provider of its model. */
  readonly tags?: Partial<Readonly<Record<VoterTag, string>>>;
}

/** The fields of a voter that determine its counted weight. */
export type Weighed = Pick<BallotVoter, 'weight' | 'tags'>;

/** A limit on the voting weight of each group of voters that have the same value for a tag. */
export interface TagCap {
  /** The tag whose values define the groups of voters. */
  readonly tag: VoterTag;
  /** The maximum weight of one group, as a percentage of the total weight, from 1 to 99. */
  readonly percent: number;
}

/** Serializes a voter: as just its key if it has no other fields, and otherwise as an object. */
export function voterToJson({ key, name, weight = 1, tags = {} }: BallotVoter): unknown {
  const more = {
    ...(name === undefined ? {} : { name }),
    ...(weight === 1 ? {} : { weight }),
    ...(Object.keys(tags).length === 0 ? {} : { tags }),
  };
  const text = toBase64Url(key);
  return Object.keys(more).length === 0 ? text : { key: text, ...more };
}

const isTag = (value: unknown): value is VoterTag => VOTER_TAGS.some((tag) => tag === value);

function keyOf(text: unknown): Uint8Array | undefined {
  if (typeof text !== 'string' || text.length > 2 * VOTER_KEY_BYTES) return undefined;
  return unlessThrown(() => {
    const key = fromBase64Url(text);
    return key.length === VOTER_KEY_BYTES ? key : undefined;
  });
}

/** Parses one voter, or returns an error message. Does not check that the JSON is canonical. */
function readVoter(json: unknown): BallotVoter | string {
  const fields = Object(typeof json === 'string' ? { key: json } : json) as Readonly<Record<string, unknown>>;
  const { name, weight, tags } = fields;
  const key = keyOf(fields['key']);
  if (key === undefined) return 'key must be an Ed25519 key in base64url';
  if (name !== undefined && !isText(name, VOTER_NAME_LENGTH_MAX))
    return `name must have 1 to ${String(VOTER_NAME_LENGTH_MAX)} characters`;
  if (weight !== undefined && !isWhole(weight, 1, VOTER_WEIGHT_MAX))
    return `weight must be an integer from 1 to ${String(VOTER_WEIGHT_MAX)}`;
  const tagged = Object.entries(Object(tags) as object);
  if (!tagged.every(([tag, value]) => isTag(tag) && isText(value, VOTER_NAME_LENGTH_MAX)))
    return `tags must be among ${VOTER_TAGS.join(', ')}, with values of 1 to ${String(VOTER_NAME_LENGTH_MAX)} characters`;
  return {
    key,
    ...(name === undefined ? {} : { name }),
    ...(weight === undefined ? {} : { weight }),
    ...(tags === undefined ? {} : { tags: Object.fromEntries(tagged) }),
  };
}

/** Parses the list of voters, and rejects duplicate keys. */
export function readVoters(json: unknown): readonly BallotVoter[] | BallotRefusal {
  if (!Array.isArray(json) || json.length < 1 || json.length > VOTERS_MAX)
    return refuse('bad_question', `voters: must be a list of 1 to ${String(VOTERS_MAX)} voters`);
  const voters: BallotVoter[] = [];
  for (const [at, item] of json.entries()) {
    const voter = readVoter(item);
    if (typeof voter === 'string') return refuse('bad_question', `voters: voter ${String(at)}: ${voter}`);
    voters.push(voter);
  }
  if (new Set(voters.map(({ key }) => toBase64Url(key))).size < voters.length)
    return refuse('bad_question', 'voters: a key appears twice');
  return voters;
}

/**
 * Returns the number of groups if the cap cannot be satisfied, because all groups at their maximum add up to less than
 * 100 percent.
 */
export function tooFewGroups({ tag, percent }: TagCap, voters: readonly Weighed[]): number | undefined {
  const values = new Set(voters.map(({ tags }) => tags?.[tag]));
  return !values.has(undefined) && values.size * percent < 100 ? values.size : undefined;
}

/** Parses the caps, which must be in the order of VOTER_TAGS. */
export function readCaps(json: unknown, voters: readonly BallotVoter[]): readonly TagCap[] | BallotRefusal {
  const caps = Array.isArray(json) ? (json as readonly Partial<TagCap>[]).map((cap) => ({ ...cap })) : [];
  const indexes = caps.map(({ tag }) => VOTER_TAGS.findIndex((each) => each === tag));
  const isOrdered = indexes.every((index, at) => index > (indexes[at - 1] ?? -1));
  if (caps.length === 0 || !isOrdered || !caps.every(({ percent }) => isWhole(percent, 1, 99)))
    return refuse(
      'bad_question',
      `caps: each cap needs a percent (1 to 99) and a tag; use each tag at most once, in the order ${VOTER_TAGS.join(', ')}`,
    );
  for (const cap of caps as readonly TagCap[]) {
    const groups = tooFewGroups(cap, voters);
    if (groups !== undefined)
      return refuse(
        'bad_question',
        `caps: voters with the same '${cap.tag}' tag may have at most ${String(cap.percent)} percent of the weight, so the groups cannot add up to 100 percent (number of groups: ${String(groups)}): raise the cap, or add a voter with a different '${cap.tag}' tag`,
      );
  }
  return caps as readonly TagCap[];
}
