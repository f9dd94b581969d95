import { setImmediate as nextTask } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { until } from '@concordat/until';
import { connectBus } from '../bus/connect-bus';
import { startBroker } from '../testing/broker';
import { ServiceLifecycle } from './service-lifecycle';

setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc') as () => void;

describe('a NATS service, which a member stops whenever it is not ready', () => {
  it('is released from memory after it stops, while the connection stays open', async () => {
    const broker = await startBroker();
    const bus = await connectBus({ url: broker.url, name: 'member' });
    const startAndStop = async (): Promise<WeakRef<object>> => {
      const metadata = {};
      const service = new ServiceLifecycle(bus, { name: 'api', version: '1.0.0', metadata }, []);
      await service.start();
      await service.stop();
      return new WeakRef(metadata);
    };
    try {
      const metadata = await startAndStop();
      await until("the collection of the service's metadata", async () => {
        // A WeakRef keeps its target alive until the task ends that created or read it.
        await nextTask();
        collectGarbage();
        return metadata.deref() === undefined;
      });
      expect(bus.status()).toBe('connected');
    } finally {
      await bus.close();
      await broker.stop();
    }
  });
});
