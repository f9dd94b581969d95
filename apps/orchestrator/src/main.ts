import 'reflect-metadata';
import { VERSION } from '@concordat/api';
import { runProcess } from '@concordat/service';
import { startOrchestrator } from './start-orchestrator';

runProcess('orchestrator', (onFatal) => startOrchestrator({ env: process.env, version: VERSION, onFatal }));
