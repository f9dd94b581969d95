import { copyFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryFolder } from '@concordat/tooling/testing';
import { openSwarmState } from '../folder/state-folder';
import { isNewGuard } from './guard-listing';
import { LocalOperators } from './local-operators';

describe('the administration tool of a local cluster', () => {
  const temporary = temporaryFolder();
  afterAll(temporary.remove);

  function scene(name: string) {
    const folder = join(temporary.path, name);
    const state = openSwarmState({ folder, swarm: 'local', nodes: 1, form: { operators: 3 } });
    const access = { state, url: 'http://127.0.0.1:1', token: undefined };
    return { access, table: state.genesis.table, file: (base: string) => join(folder, base) };
  }

  it('signs requests with an operator key that is still authorized after the other operators were removed', () => {
    const { access, table, file } = scene('removed');
    renameSync(file('operator-3.json'), file('operator-west.json'));
    const later = { ...table, operators: table.operators.slice(2), operatorThreshold: 1 };
    expect(new LocalOperators(access, later).keyFiles).toEqual([file('operator-west.json')]);
  });

  it('refuses to start a change if it has fewer distinct operator keys than the required number of approvals', () => {
    const { access, table, file } = scene('few');
    writeFileSync(file('operator-3.json'), '{');
    expect(new LocalOperators(access, table).keyFiles).toHaveLength(2);
    rmSync(file('operator-2.json'));
    copyFileSync(file('operator.json'), file('operator-2.json'));
    expect(() => new LocalOperators(access, table)).toThrow('the keys of 1 of the current operators');
  });

  it('does not automatically authorize a monitoring service whose authorization was revoked earlier', () => {
    const [dismissed, other] = scene('guards').table.guards!;
    const tables = [{}, { guards: [dismissed!] }, {}];
    expect([isNewGuard(dismissed!, tables), isNewGuard(other!, tables)]).toEqual([false, true]);
  });
});
