import { UNGROUPED, type CommandHelp } from './command-help';

/** The help of the commands that verify signed files and read the audit log. */
export const AUDIT_HELP: Readonly<Record<string, CommandHelp>> = {
  verify: {
    summary: 'Verify a certificate, receipt or proof offline',
    examples: {
      'Verify a decision of the local swarm.': 'concordat verify decision.json',
      'Verify a receipt from another swarm.': 'concordat verify receipt.json --genesis genesis.json',
    },
  },
  log: {
    summary: 'Read and verify the audit log',
    examples: { 'Show the newest entries.': 'concordat log tail' },
    subcommands: {
      [UNGROUPED]: {
        tail: {
          summary: 'Show the newest entries',
          examples: { 'Show the newest 50 entries.': 'concordat log tail --limit 50' },
        },
        tickets: {
          summary: 'List finished tickets and their approvers',
          examples: {
            'Show who approved a payment.': 'concordat log tickets --kind pay --once invoice-17',
            'List a quarter as CSV, and save its proofs.':
              'concordat log tickets --since 2027-01-01 --until 2027-03-31 --csv --export q1.jsonl',
          },
        },
        verify: {
          summary: 'Verify a whole log',
          examples: {
            'Verify an exported log.': 'concordat log verify audit.jsonl',
            'Verify the live log, and compare it with what two members witnessed.':
              'concordat log verify --witness http://127.0.0.1:8002 --witness http://127.0.0.1:8003',
          },
        },
        prove: {
          summary: 'Verify that one entry is in the log',
          examples: { 'Verify the entry with index 3.': 'concordat log prove 3' },
        },
        export: {
          summary: 'Save the log to a file',
          examples: { 'Save a verified copy of the log.': 'concordat log export audit.jsonl' },
        },
        import: {
          summary: 'Restore a log from an export',
          examples: {
            'Restore the log of a stopped memory logger.': 'concordat log import audit.jsonl --data logger-data',
          },
        },
      },
    },
  },
  evidence: {
    summary: 'List and verify evidence against Byzantine members',
    examples: {
      'List the evidence against node-3.': 'concordat evidence --node-id node-3',
      'Verify an evidence file offline.': 'concordat evidence --file evidence.json',
    },
  },
  snapshot: {
    summary: 'Back up the whole shared state, with its proof',
    examples: { 'Save a snapshot.': 'concordat snapshot save swarm.snapshot' },
    subcommands: {
      [UNGROUPED]: {
        save: {
          summary: 'Save a snapshot, also without a quorum',
          examples: {
            'Save the data of one surviving member.':
              'concordat snapshot save last.snapshot --server http://127.0.0.1:8003',
          },
        },
        verify: {
          summary: 'Verify a snapshot offline',
          examples: { 'Verify a saved snapshot.': 'concordat snapshot verify swarm.snapshot' },
        },
      },
    },
  },
  epochs: {
    summary: 'Show and verify the history of the member table',
    examples: { 'Save the epoch chain for offline verification.': 'concordat epochs --out epochs.json' },
  },
  'swarm-key': {
    summary: "Show and verify the swarm's threshold key",
    examples: {
      'Save the key of a swarm that was created with --threshold.': 'concordat swarm-key --out swarm-key.json',
    },
  },
};

/** The help of the commands that prepare a deployment. */
export const DEPLOYMENT_HELP: Readonly<Record<string, CommandHelp>> = {
  key: {
    summary: 'Generate a private key',
    examples: { 'Generate a key for Alice, and print its public key and client id.': 'concordat key alice.json' },
  },
  provision: {
    summary: 'Generate all keys and certificates for a swarm',
    examples: { 'Prepare a swarm of four members.': 'concordat provision --swarm prod --nodes 4 --out identities' },
  },
  genesis: {
    summary: 'Create the file that defines a new swarm',
    examples: {
      'Create a genesis, with new keys for four members and an operator.':
        'concordat genesis --swarm prod --nodes 4 --keys keys --operator-key-out operator.json --out genesis.json',
    },
  },
  prune: {
    summary: "Free disk space in a stopped member's data",
    examples: { 'Keep at least the last 100,000 sequences.': 'concordat prune --data-dir data --keep 100000' },
  },
  'nats-config': {
    summary: 'Generate a NATS server configuration',
    examples: {
      'Configure the broker for four members. The variables contain public keys from `concordat key FILE --nkey`.':
        'concordat nats-config --genesis genesis.json --system $SYSTEM_NKEY --out nats-server.conf \\\n' +
        '  --member node-0=$NODE0_NKEY --member node-1=$NODE1_NKEY \\\n' +
        '  --member node-2=$NODE2_NKEY --member node-3=$NODE3_NKEY',
    },
  },
  secrets: {
    summary: 'Convert identities to and from Kubernetes Secrets',
    examples: {
      'Store the output of `concordat provision` in Kubernetes.':
        'concordat secrets print --from identities --prefix prod | kubectl create -f -',
    },
    subcommands: {
      [UNGROUPED]: {
        print: {
          summary: 'Print the Secrets, for kubectl',
          examples: {
            'Create the Secrets with kubectl.':
              'concordat secrets print --from identities --prefix prod | kubectl create -f -',
          },
        },
        create: {
          summary: 'Create the Secrets from inside a pod',
          examples: {
            "Create the Secrets in the pod's namespace.": 'concordat secrets create --from identities --prefix prod',
          },
        },
        take: {
          summary: 'Restore the identities from the Secrets',
          examples: {
            'Restore the directories from saved kubectl output.':
              'concordat secrets take secrets.json --out identities',
          },
        },
      },
    },
  },
  appoint: {
    summary: 'Authorize a key to act as a guard',
    examples: {
      'Appoint a security monitor.':
        'concordat appoint --role security-monitor --key-file monitor.json --until 2031-12-31 \\\n' +
        '  --genesis genesis.json --operator-key operator.json --out appointment.json',
    },
  },
};

/** The help of the commands that run and direct the guards. */
export const THREAT_HELP: Readonly<Record<string, CommandHelp>> = {
  protect: {
    summary: 'Monitor a swarm, and write a security report',
    examples: { 'Monitor the local swarm for one minute.': 'concordat protect --monitor-duration 60' },
  },
  override: {
    summary: 'Trigger a threat response manually',
    examples: { 'Replace the current leader.': 'concordat override view-change' },
    subcommands: {
      [UNGROUPED]: {
        isolate: {
          summary: 'Stop counting the votes of a Byzantine member',
          examples: {
            'Isolate node-3, using the newest evidence against it.': 'concordat override isolate --node-id node-3',
          },
        },
        release: {
          summary: 'Let an isolated member vote again',
          examples: { 'End the isolation of node-3.': 'concordat override release --node-id node-3' },
        },
        'view-change': {
          summary: 'Replace the current leader',
          examples: { 'Ask the members to choose the next leader.': 'concordat override view-change' },
        },
        level: {
          summary: 'Set the protection level',
          examples: { 'Select the strongest responses to threats.': 'concordat override level maximum' },
        },
      },
    },
  },
};
