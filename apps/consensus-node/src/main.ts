import 'reflect-metadata';
import { VERSION } from '@concordat/api';
import { runProcess } from '@concordat/service';
import { startNode } from './start/start-node';

runProcess('consensus-node', (onFatal) => startNode({ env: process.env, version: VERSION, onFatal }));
