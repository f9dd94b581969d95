import type { MemberIndex } from '@concordat/protocol';
import { ReadRound, type ReadQuestion, type ReadResponse, type RoundStep } from '@concordat/shared-state';
import type { SimulatedMember } from '../world/member';
import type { ReadLiars } from './read-liars';
import type { ReadStage } from './read-stage';

/** A client's question. `reply` receives undefined if the client must order its reads. */
export interface ReadCall {
  readonly question: ReadQuestion;
  readonly reply: (response: ReadResponse | undefined) => void;
}

/** Connects the production `ReadRound` of a correct member to the simulated network. The client has the only timeout. */
export function runRound(stage: ReadStage, liars: ReadLiars, asker: SimulatedMember, calls: readonly ReadCall[]): void {
  const { cluster, counts } = stage;
  const { runtime, life } = asker;
  if (runtime === undefined) return;
  const { committee, self } = runtime;
  const questions = calls.map(({ question }) => question);
  const round = new ReadRound(stage.basisOf(committee), self, questions.length);
  const open = new Map(calls.entries());

  function advance(step: () => RoundStep): void {
    if (open.size === 0 || asker.life !== life) return;
    const { answered, next } = step();
    for (const [index, response] of answered) {
      open.get(index)?.reply(response);
      open.delete(index);
    }
    if (next === 'ask') {
      counts.asked_again++;
      askAll(round.attempt);
    } else if (next === 'end') {
      for (const { reply } of open.values()) reply(undefined);
      open.clear();
    }
  }

  function ask(attempt: number, voter: MemberIndex): void {
    const member = cluster.member(cluster.history.nodeAt(committee.epoch, voter) as MemberIndex);
    const respond = (statement: unknown): void =>
      stage.send(member, asker, () => advance(() => round.onResponse(attempt, voter, statement)));
    stage.send(asker, member, () => {
      if (stage.liars.includes(member)) liars.respond(member, committee, questions, respond);
      else stage.answer(member, questions, (own) => respond(own?.statement));
    });
  }

  function askAll(attempt: number): void {
    for (const voter of committee.voters) if (voter !== self) ask(attempt, voter);
    stage.answer(asker, questions, (own) => advance(() => round.onOwn(attempt, own)));
  }

  if (calls.length > 1) counts.shared_round++;
  askAll(round.attempt);
}
