identities:
  snapshotVolume: { persistentVolumeClaim: { claimName: snapshot } }
