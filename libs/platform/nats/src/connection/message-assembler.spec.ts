import { ASSEMBLED_BYTES_MAX, MessageAssembler } from './message-assembler';

function assembled(...chunks: readonly string[]): string[] {
  const assembler = new MessageAssembler();
  return chunks.flatMap((chunk) => assembler.push(Buffer.from(chunk))).map((bytes) => Buffer.from(bytes).toString());
}

it('NATS message reassembly returns a message that spans several socket reads in one buffer', () => {
  expect(assembled('PING\r\nMSG a 1 6\r\nab', 'cd', 'ef\r\nPONG\r\n')).toEqual([
    'PING\r\n',
    'MSG a 1 6\r\nabcdef\r\n',
    'PONG\r\n',
  ]);
});

it('NATS message reassembly returns all bytes in order and never splits a payload, for any socket read boundaries', () => {
  const payload = 'x\r\nMSG b 2 999\r\n';
  const withHeaders = 'NATS/1.0\r\n\r\n77';
  const stream = [
    'INFO {"port":4222}\r\n',
    `MSG a.1 1 ${payload.length}\r\n${payload}\r\n`,
    'MSG a 12 0\r\n\r\n',
    '+OK\r\n',
    `HMSG a 1 b.9 12 ${withHeaders.length}\r\n${withHeaders}\r\n`,
    'PING\r\n',
  ].join('');
  for (let first = 0; first <= stream.length; first++) {
    for (let second = first; second <= stream.length; second += 3) {
      const chunks = assembled(stream.slice(0, first), stream.slice(first, second), stream.slice(second));
      expect(chunks.join('')).toBe(stream);
      expect([payload, withHeaders].every((whole) => chunks.some((chunk) => chunk.includes(whole)))).toBe(true);
    }
  }
});

it('NATS message reassembly forwards an oversized payload without buffering, and still assembles the next message', () => {
  expect(assembled(`MSG a 1 ${ASSEMBLED_BYTES_MAX}\r\nx`)).toHaveLength(0);
  const large = [`MSG a 1 ${ASSEMBLED_BYTES_MAX + 1}\r\nx`, 'x'.repeat(ASSEMBLED_BYTES_MAX)];
  expect(assembled(...large, '\r\nMSG a 1 2\r\na', 'b\r\n')).toEqual([...large, '\r\n', 'MSG a 1 2\r\nab\r\n']);
});
