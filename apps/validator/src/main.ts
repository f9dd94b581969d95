import 'reflect-metadata';
import { VERSION } from '@concordat/api';
import { runProcess } from '@concordat/service';
import { startValidator } from './start-validator';

runProcess('validator', (onFatal) => startValidator({ env: process.env, version: VERSION, onFatal }));
