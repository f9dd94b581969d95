import { APP_BOUNDS, type AtRevision, type StateOperation } from '@concordat/shared-state';
import { appFunctions } from '../apps/app-functions';
import { SwarmApps } from '../apps/swarm-apps';
import type { AppModule, UntypedModule } from '../apps/types';
import { checkOptions, checkSurplus } from '../options/check-options';
import { type Channel, order } from '../state/channel';
import { directStore } from './direct-store';
import { LocalMember } from './local-member';
import type { TestApp, TestAppOptions, TestTerms } from './types';

/** Connects the client's own code to the member, so that a request is checked and fails as on a swarm. */
function channelOf(member: LocalMember, caller: string | null): Pick<Channel, 'execute'> {
  const execute = (request: StateOperation): Promise<AtRevision> => Promise.resolve(member.execute(request, caller));
  return { execute };
}

/** Other values would fail with a message about the module's syntax, or about a field of the request. */
function checkCode(code: unknown): void {
  if (typeof code !== 'string' || /^[^\n{]*\.[cm]?[jt]s$/.test(code))
    throw new TypeError("code: must be the text of the bundled module, such as readFileSync('app.mjs', 'utf8')");
}

/**
 * Deploys the text of one ES module in this process, with the members' sandbox, limits and errors. It prints the output
 * of `console` and the cost of each run. Rejects with a `StateError` if a swarm would refuse the module.
 *
 * @example
 * const app = await testApp('export const calls = { who: (_, { caller }) => caller };');
 * console.log(await app.as('alice').call('who'), app.lastRun.steps);
 */
export async function testApp<Module extends AppModule = UntypedModule>(
  code: string,
  options: TestAppOptions = {},
  ...surplus: []
): Promise<TestApp<Module>> {
  checkOptions('testApp', options, surplus);
  const { name = 'test', quiet = false, ...firstTerms } = options;
  const member = new LocalMember((text) => (quiet ? undefined : console.log(text)));
  let quotaBytes: number = APP_BOUNDS.defaultQuotaBytes;
  const store = directStore(member.state, name, () => quotaBytes);

  function appFor<Rules extends AppModule>(caller: string | null, ...extra: []): TestApp<Rules> {
    checkSurplus('testApp.as', extra);
    if (caller !== null && (typeof caller !== 'string' || !/^[!-~]{1,64}$/.test(caller)))
      throw new TypeError("caller: must be null, or 1 to 64 ASCII characters without spaces, such as 'alice'");
    const channel = channelOf(member, caller);
    // Sealing turns an assignment such as `app.caller = 'alice'` into an error.
    return Object.seal({
      ...appFunctions<Rules>(name, 'testApp', (request, limits) => order(channel, request, limits)),
      store,
      get time() {
        return member.time;
      },
      set time(time) {
        member.time = time;
      },
      get lastRun() {
        return member.meter.run;
      },
      as: appFor<Rules>,
      async deploy<Next extends AppModule>(
        next: string,
        terms: TestTerms = {},
        ...surplus: []
      ): Promise<TestApp<Next>> {
        checkCode(next);
        checkOptions('testApp.deploy', terms, surplus);
        const all = {
          ...terms,
          quotaBytes: terms.quotaBytes ?? quotaBytes,
          lonePause: false,
          callers: 'anybody',
        } as const;
        quotaBytes = (await new SwarmApps(channel).deploy(name, next, all)).quota_bytes;
        return appFor(caller);
      },
    });
  }

  return appFor<Module>(null).deploy(code, firstTerms);
}
