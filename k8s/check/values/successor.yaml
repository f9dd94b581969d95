identities:
  snapshotVolume: { nfs: { server: backups.example, path: /concordat } }
