import { busLog } from './bus-log';

it('logs one broker permission error per ten seconds, with the number of suppressed errors', () => {
  const lines: object[] = [];
  let nowMs = 0;
  const logger = { info: (fields: object) => lines.push(fields), warn: (fields: object) => lines.push(fields) };
  const tell = busLog(logger, () => nowMs);
  const refused = { kind: 'fault', code: 'permission_denied', reason: 'refused', subject: 'a' } as const;
  const connected = { kind: 'disconnected', server: 'b' } as const;
  for (let count = 0; count < 1_000; count++) tell(refused);
  tell(connected);
  nowMs = 10_000;
  tell(refused);
  tell(refused);
  expect(lines).toEqual([refused, connected, { ...refused, unwritten: 999 }]);
});
