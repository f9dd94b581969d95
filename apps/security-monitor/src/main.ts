import 'reflect-metadata';
import { VERSION } from '@concordat/api';
import { runProcess } from '@concordat/service';
import { startMonitor } from './start-monitor';

runProcess('security-monitor', (onFatal) => startMonitor({ env: process.env, version: VERSION, onFatal }));
