import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { NODE } from './control-plane.mjs';

const DISKS = 80;

/**
 * A storage class for pre-created local volumes, as on machines without a storage driver. Each volume is a directory
 * that pods mount like a disk.
 */
const storageClass = {
  apiVersion: 'storage.k8s.io/v1',
  kind: 'StorageClass',
  metadata: { name: 'disks', annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' } },
  provisioner: 'kubernetes.io/no-provisioner',
  volumeBindingMode: 'WaitForFirstConsumer',
};

const disk = (path, index) => ({
  apiVersion: 'v1',
  kind: 'PersistentVolume',
  metadata: { name: `disk-${index}` },
  spec: {
    capacity: { storage: '10Gi' },
    accessModes: ['ReadWriteOncePod'],
    storageClassName: 'disks',
    local: { path },
    nodeAffinity: {
      required: {
        nodeSelectorTerms: [{ matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'In', values: [NODE] }] }],
      },
    },
  },
});

/**
 * Creates the cluster's disk directories, and returns the Kubernetes objects that declare them.
 *
 * @param {string} folder
 */
export function storage(folder) {
  const disks = Array.from({ length: DISKS }, (_, index) => {
    const path = join(folder, 'disks', String(index));
    mkdirSync(path, { recursive: true });
    return disk(path, index);
  });
  return { apiVersion: 'v1', kind: 'List', items: [storageClass, ...disks] };
}
