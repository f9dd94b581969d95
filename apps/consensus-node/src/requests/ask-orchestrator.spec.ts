import { type BusReply, BusRequestError } from '@concordat/nats';
import { asciiBytes } from '@concordat/protocol';
import { askOrchestrator } from './ask-orchestrator';

it('concurrent callers share one request to the orchestrator, and a failure is not kept', async () => {
  const request = jest
    .fn<Promise<BusReply>, []>()
    .mockRejectedValueOnce(new BusRequestError('no_responders', 'nobody'))
    .mockRejectedValueOnce(new BusRequestError('unavailable', 'disconnected'))
    .mockResolvedValue({ bytes: asciiBytes('{"node_id":"o"}') });
  const ask = askOrchestrator({ request }, 'fake');
  await expect(ask()).rejects.toMatchObject({ status: 503, code: 'NO_ORCHESTRATOR' });
  await expect(ask()).rejects.toMatchObject({ status: 503, code: 'NO_QUORUM' });
  expect(await Promise.all([ask(), ask(), ask()])).toEqual(Array.from({ length: 3 }, () => ({ node_id: 'o' })));
  expect(request).toHaveBeenCalledTimes(3);
});
