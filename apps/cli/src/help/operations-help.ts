import { help, UNGROUPED, type CommandHelp } from './command-help';

/** The help of `concordat audit`. */
export const AUDIT_HELP: CommandHelp = {
  ...help('Read and verify the audit log and evidence', 'Show the newest entries of the log.', 'audit log tail'),
  subcommands: {
    [UNGROUPED]: {
      log: {
        summary: 'Read and verify the audit log',
        examples: { 'Show the newest entries.': 'concordat audit log tail' },
        subcommands: {
          [UNGROUPED]: {
            tail: {
              summary: 'Show the newest entries',
              examples: { 'Show the newest 50 entries.': 'concordat audit log tail --limit 50' },
            },
            search: {
              summary: 'Find entries by time, kind, member or person',
              examples: {
                'Show why a member was isolated.': 'concordat audit log search --member node-3',
                'Show the changes of access on one day.':
                  'concordat audit log search --kind change --since 2027-01-04 --until 2027-01-04',
              },
            },
            tickets: {
              summary: 'List the tickets of a period and their approvers',
              examples: {
                'Show who approved a payment.': 'concordat audit log tickets --kind pay --once invoice-17',
                'List a quarter as CSV, and save its proofs.':
                  'concordat audit log tickets --since 2027-01-01 --until 2027-03-31 --csv --export q1.jsonl',
              },
            },
            verify: {
              summary: 'Verify a whole log',
              examples: {
                'Verify an exported log.': 'concordat audit log verify audit.jsonl',
                'Verify the live log, and compare it with what two members witnessed.':
                  'concordat audit log verify --witness http://127.0.0.1:8002 --witness http://127.0.0.1:8003',
              },
            },
            prove: {
              summary: 'Verify that one entry is in the log',
              examples: { 'Verify the entry with index 3.': 'concordat audit log prove 3' },
            },
            export: {
              summary: 'Save the log to a file',
              examples: { 'Save a verified copy of the log.': 'concordat audit log export audit.jsonl' },
            },
            import: {
              summary: 'Restore a log from an export',
              examples: {
                'Restore the log of a stopped memory logger.':
                  'concordat audit log import audit.jsonl --data logger-data',
              },
            },
          },
        },
      },
      evidence: {
        summary: 'List and verify evidence against Byzantine members',
        examples: {
          'List the evidence against node-3.': 'concordat audit evidence --node-id node-3',
          'Verify an evidence file offline.': 'concordat audit evidence --file evidence.json',
        },
      },
      epochs: {
        summary: 'Show and verify the history of the member table',
        examples: { 'Save the epoch chain for offline verification.': 'concordat audit epochs --out epochs.json' },
      },
      'swarm-key': {
        summary: "Show and verify the swarm's threshold key",
        examples: {
          'Save the key of a swarm that was created with --threshold.':
            'concordat audit swarm-key --out swarm-key.json',
        },
      },
    },
  },
};

/** The help of `concordat setup`. */
export const SETUP_HELP: CommandHelp = {
  ...help('Generate keys and files for a deployment', 'Generate a private key.', 'setup key alice.json'),
  subcommands: {
    [UNGROUPED]: {
      key: {
        summary: 'Generate a private key',
        examples: {
          'Generate a key for Alice, and print its public key and client id.': 'concordat setup key alice.json',
        },
      },
      provision: {
        summary: 'Generate all keys and certificates for a swarm',
        examples: {
          'Prepare a swarm of four members.': 'concordat setup provision --swarm prod --nodes 4 --out identities',
        },
      },
      genesis: {
        summary: 'Create the file that defines a new swarm',
        examples: {
          'Create a genesis, with new keys for four members and an operator.':
            'concordat setup genesis --swarm prod --nodes 4 --keys keys --operator-key-out operator.json --out genesis.json',
        },
      },
      'nats-config': {
        summary: 'Generate a NATS server configuration',
        examples: {
          'Configure the broker for four members. The variables contain public keys from `concordat setup key FILE --nkey`.':
            'concordat setup nats-config --genesis genesis.json --system $SYSTEM_NKEY --out nats-server.conf \\\n' +
            '  --member node-0=$NODE0_NKEY --member node-1=$NODE1_NKEY \\\n' +
            '  --member node-2=$NODE2_NKEY --member node-3=$NODE3_NKEY',
        },
      },
      secrets: {
        summary: 'Convert identities to and from Kubernetes Secrets',
        examples: {
          'Store the output of `concordat setup provision` in Kubernetes.':
            'concordat setup secrets print --from identities --prefix prod | kubectl create -f -',
        },
        subcommands: {
          [UNGROUPED]: {
            print: {
              summary: 'Print the Secrets, for kubectl',
              examples: {
                'Create the Secrets with kubectl.':
                  'concordat setup secrets print --from identities --prefix prod | kubectl create -f -',
              },
            },
            create: {
              summary: 'Create the Secrets from inside a pod',
              examples: {
                "Create the Secrets in the pod's namespace.":
                  'concordat setup secrets create --from identities --prefix prod',
              },
            },
            take: {
              summary: 'Restore the identities from the Secrets',
              examples: {
                'Restore the directories from saved kubectl output.':
                  'concordat setup secrets take secrets.json --out identities',
              },
            },
          },
        },
      },
      'fetch-broker': {
        summary: 'Download the NATS server for offline use',
        examples: { 'Download the server if necessary, and print its path.': 'concordat setup fetch-broker' },
      },
    },
  },
};
