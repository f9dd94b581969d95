import { mayWrapCommand, prepareWrapper } from './wrapper-process';

// main.ts imports this file first, so that it runs before any other module can open a file or a stream.
const args = process.argv.slice(2);
if (mayWrapCommand(args)) prepareWrapper(args);
