import { copyFileSync } from 'node:fs';
import { brokerAccess, connectBus, DurableStream } from '@concordat/nats';
import { openBroker } from '@concordat/service';
import { Provisioned, SWARM } from './testing/provisioned';

describe('a NATS broker provisioned with the JetStream domain "hub"', () => {
  let broker: Provisioned;
  beforeAll(async () => {
    broker = await Provisioned.start(1, ['--jetstream-domain', 'hub']);
  });
  afterAll(() => broker.stop());

  async function keep(domain: string): Promise<number> {
    const settings = { ...broker.settings('node-0'), NATS_JETSTREAM_DOMAIN: domain };
    const bus = await connectBus({ ...openBroker(settings, []), name: 'node-0' });
    try {
      const subject = `bft.${SWARM}.event.decisions`;
      const options = { name: `decisions_${SWARM}`, subjects: [subject], ageMaxMs: 3_600_000, bytesMax: 1 << 20 };
      const stream = await DurableStream.open(bus, options);
      await stream.append(subject, `in ${domain}`, Uint8Array.of(domain.length));
      return (await stream.last(subject))?.[0] ?? -1;
    } finally {
      await bus.close();
    }
  }

  it.each(['hub', ''])(
    'provides a stream to a member whose domain setting matches or is empty (setting: "%s")',
    async (domain) => {
      expect(await keep(domain)).toBe(domain.length);
    },
  );

  it('does not open a stream for a member that uses another domain', async () => {
    await expect(keep('elsewhere')).rejects.toThrow('$JS.elsewhere.API');
  });

  it('is rejected by a client if it presents a TLS certificate issued to a member, even one for the same address', async () => {
    await broker.stopBroker();
    for (const name of ['tls.pem', 'tls-key.pem'])
      copyFileSync(broker.file('node-0', name), broker.file('broker', name));
    await broker.restartBroker();
    const access = brokerAccess({
      nkeyFile: broker.file('client', 'nats.nk'),
      caFile: broker.file('client', 'ca.pem'),
    });
    const connecting = connectBus({ ...access, url: broker.natsUrl, name: 'client' }).then((bus) => bus.close());
    await expect(connecting).rejects.toThrow('belongs to a member or guard');
  });
});
