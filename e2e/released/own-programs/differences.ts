/** A kind of a release's programs. */
export type Part = 'specs' | 'Python tests' | 'scenarios' | 'examples' | 'compared calls';

/** A deliberate change that a program of an earlier release can notice. */
interface Difference {
  /** A part of the changelog's line for this change. */
  readonly changelog: string;
  /** The names of the checks that fail because of it, by the version of their release. */
  readonly checks: Readonly<Record<string, Readonly<Partial<Record<Part, readonly string[]>>>>>;
}

const named = (prefix: string, endings: readonly string[]): string[] => endings.map((ending) => prefix + ending);

const OMITS = 'result-json: the stored form of a result omits the credentials of ';

export const DIFFERENCES: readonly Difference[] = [
  {
    changelog: 'A generator that a protected function or tool returns',
    checks: {
      '0.4.0': {
        'Python tests': [
          'tests.test_ticket_executors.ExecutorWithFileStore.test_a_generator_action_is_never_reported_as_done',
        ],
      },
    },
  },
  {
    changelog: 'Three exceptions differ from 0.4.0',
    checks: {
      '0.4.0': {
        'compared calls': [
          'mjs: an instance with a function in a field gives {"by":null}',
          'mjs: an error with a field gives {"cause":null}',
          'mjs: an HTTP response gives {"status":201,"data":"paid"}',
          'py: a record with a function in a field gives "{\'by\': None}"',
        ],
      },
    },
  },
  {
    changelog: 'A protected function that is retried with a renewed token runs',
    checks: {
      '0.5.0': {
        'compared calls': [
          'mjs: a retry with a renewed token gives ["paid with second","paid with second"]',
          "py: a retry with a renewed token gives \"['paid with second', 'paid with second']\"",
        ],
      },
    },
  },
  {
    changelog: "the second call gets the first one's result and a warning",
    checks: {
      '0.5.0': {
        specs: [
          ...named('captured-values: two closures of one function with equal keys ', [
            'share neither an approval nor a result if they differ in tenant',
            'share neither an approval nor a result if they differ in shop',
            'share neither an approval nor a result if they differ in pay.pay.tenant',
            'share neither an approval nor a result if they differ in bank.tenant',
            'share neither an approval nor a result if they differ in this.tenant',
            'share neither an approval nor a result if they differ in bound argument 0',
            'share no result with another tenant, also if they name the same resource',
            'are one action if they differ in a number that is no id',
            'are one action, without a warning, if they have captured the same values',
            'are one action if a captured job differs in fields that name no owner',
            'are one action, with a warning, if they hold different functions',
            'are one action, with a warning, if they are arrow functions that read `this`',
            'are one action, with a warning, if they name the same resource',
            'are one action, with a warning, if the runtime has no inspector',
            'name the variable that a stored result does not cover, because the other may be in another process',
          ]),
          "ai-sdk: the adapter for the AI SDK, with a model that reuses call ids does not give a tenant the result of another tenant's tool with the same key",
        ],
        'Python tests': named('tests.test_captured_values.Closures.test_', [
          'a_number_counts_only_as_an_id',
          'a_resource_is_shared_by_users_but_not_by_tenants',
          'a_stored_result_names_the_variable_that_its_ticket_does_not_cover',
          'an_undecidable_difference_causes_a_warning',
          'another_tenant_gets_neither_the_approval_nor_the_result',
          'only_the_owner_in_a_captured_job_counts',
          'the_default_key_is_checked_too',
        ]),
        'compared calls': [
          'mjs: two tenants with one key gives ["paid for a","paid for a"]',
          "py: two tenants with one key gives \"['paid for a', 'paid for a']\"",
        ],
      },
    },
  },
  {
    changelog: 'where 0.5.0 dropped some fields and instances because of their names or texts',
    checks: {
      '0.5.0': {
        specs: named(OMITS, [
          'an object that holds a client',
          'a list of such objects',
          'a client in plain data',
          'a client in the value of toJSON',
          'an instance with nested settings',
          'a URL with a password',
          'a URL with a token',
          'a URL object with a token',
          'a request with a URL',
          'a request with a list of lines',
          'an instance with an authorization',
          'a client in a Map',
        ]),
        'compared calls': [
          'mjs: a nested instance with a sessionId gives {"by":{"sessionId":"s1"}}',
          'mjs: a nested instance with a passport gives {"by":{"passport":"X1"}}',
          'mjs: a nested instance with a key in a URL gives {"by":{"url":"/receipts?key=7"}}',
        ],
      },
    },
  },
  {
    changelog: 'Plain objects with a function, plain data with a `request`',
    checks: {
      '0.5.0': {
        specs: named(OMITS, [
          'a plain object with a function',
          'the settings of a request',
          'a response without behaviour',
          'a response with toJSON',
        ]),
        'compared calls': ['mjs: plain data with a function gives {"by":{"id":1}}'],
      },
    },
  },
];
