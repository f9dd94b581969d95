import { swarm } from '../testing/answers';
import { steady, type SteadyStatus } from './steady';

const [well, stopped] = [swarm(4), swarm(4, {}, { consensus_possible: false })];

describe('debouncing of the displayed swarm status', () => {
  it.each([
    { name: 'ignores a single report of a lost quorum', said: [well, stopped, well], shown: [well, well, well] },
    {
      name: 'shows a lost quorum after two consecutive reports',
      said: [well, stopped, stopped],
      shown: [well, well, stopped],
    },
    {
      name: 'shows a lost quorum without delay if there is no earlier status to show',
      said: [stopped, well],
      shown: [stopped, well],
    },
    {
      name: 'shows without delay that the server did not respond',
      said: [well, null, stopped],
      shown: [well, null, stopped],
    },
  ])('$name', ({ said, shown }) => {
    let state: SteadyStatus = { received: null, shown: null };
    const seen = said.map((heard) => (state = steady(state, heard)).shown);
    expect(seen).toEqual(shown);
  });
});
