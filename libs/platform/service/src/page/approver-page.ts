import { operationsOf, type ServedBy } from '@concordat/api';
import { Controller, Get, Headers, Inject, Param, Res, type Type } from '@nestjs/common';
import { OperationsController, Serves } from '../api/controller';
import { type Handlers, type HttpReply } from '../api/handlers';
import { INDEX, type PageFiles, readPageFiles } from './page-files';
import { type RequestHeaders, sendPageFile } from './page.controller';

/** The operations and files of the approvers' page. */
export interface ApproverPage {
  readonly handlers: Handlers<ServedBy<'approver-page'>>;
  /** The directory of the built files. They are read on the first request, because most members get none. */
  readonly folder: string;
}

/** Injection token of the ApproverPage. */
export const APPROVER_PAGE = Symbol('approver page');

export const APPROVER_FILE_ROUTES: readonly string[] = ['/approve', '/approve/:name'];

/** Returns the controller of the approvers' page. It injects APPROVER_PAGE. */
export function approverController(): Type {
  const operations = operationsOf('approver-page');

  @Controller()
  @Serves(operations)
  class ApproverController extends OperationsController {
    private files: PageFiles | undefined;

    constructor(@Inject(APPROVER_PAGE) private readonly page: ApproverPage) {
      super(operations, page.handlers);
    }

    @Get('approve')
    index(@Headers() headers: RequestHeaders, @Res({ passthrough: true }) reply: HttpReply): unknown {
      return this.file(INDEX, headers, reply);
    }

    @Get('approve/:name')
    file(
      @Param('name') name: string,
      @Headers() headers: RequestHeaders,
      @Res({ passthrough: true }) reply: HttpReply,
    ): unknown {
      this.files ??= readPageFiles(this.page.folder);
      return sendPageFile({ title: "the approvers' page", files: this.files, elsewhere: [] }, name, headers, reply);
    }
  }
  return ApproverController;
}
