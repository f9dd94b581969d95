import 'reflect-metadata';
import { VERSION } from '@concordat/api';
import { runProcess } from '@concordat/service';
import { startMemoryLogger } from './start-memory-logger';

runProcess('memory-logger', (onFatal) => startMemoryLogger({ env: process.env, version: VERSION, onFatal }));
