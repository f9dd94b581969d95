{{- $name := include "concordat.name" . }}
{{- $count := int (.Values.members.replicas | default .Values.members.founders) }}
{{- include "concordat.sameClaim" (list $ $name "swarm" "members.keyStorage" .Values.members.keyStorage) }}
{{- include "concordat.sameClaim" (list $ $name "data" "members.storage" .Values.members.storage) }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "concordat.labels" (list $ "member") | nindent 4 }}
spec:
  replicas: {{ $count }}
  serviceName: {{ $name }}-members
  # Start all members in parallel, because no member is ready until a quorum is running. Updates still replace one pod
  # at a time, and wait until each pod is ready.
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
  # A member must stay ready for this long before an update stops the next member.
  minReadySeconds: 5
  # The volumes contain the keys and vote logs, so they are never deleted automatically.
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  selector:
    matchLabels: {{- include "concordat.selector" (list $ "member") | nindent 6 }}
  template:
    metadata:
      labels: {{- include "concordat.labels" (list $ "member") | nindent 8 }}
      {{- if .Values.api.tokens }}
      annotations:
        concordat/tokens: {{ .Values.api.tokens | toJson | sha256sum | quote }}
      {{- end }}
    spec:
      {{- include "concordat.pod" . | nindent 6 }}
      {{- with .Values.members.priorityClassName }}
      priorityClassName: {{ . | quote }}
      {{- end }}
      {{- $settings := include "concordat.settings" . | fromYaml }}
      terminationGracePeriodSeconds: {{ include "concordat.graceSeconds" (list .Values.members.terminationGracePeriodSeconds $settings .Values.members.settings) }}
      affinity:
        podAntiAffinity:
          {{- $apart := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" (include "concordat.selector" (list $ "member") | fromYaml)) }}
          {{- if .Values.members.ownMachines }}
          requiredDuringSchedulingIgnoredDuringExecution:
            - {{- toYaml $apart | nindent 14 }}
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm: {{- toYaml $apart | nindent 16 }}
          {{- end }}
      {{- with .Values.members.spreadOver }}
      topologySpreadConstraints:
        {{- range . }}
        - topologyKey: {{ . }}
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- include "concordat.selector" (list $ "member") | nindent 14 }}
        {{- end }}
      {{- end }}
      {{- with .Values.members.nodeSelector }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.members.tolerations }}
      tolerations: {{- toYaml . | nindent 8 }}
      {{- end }}
      initContainers:
        - {{- include "concordat.takeIdentity" (list $ "consensus-node") | nindent 10 }}
          env:
            - &index
              name: POD_INDEX
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['apps.kubernetes.io/pod-index']
            - { name: IDENTITY_FROM, value: /identity }
            - { name: IDENTITY_TO, value: /swarm }
            - { name: IDENTITY_HAS_KEY, value: 'true' }
          volumeMounts:
            - { name: identities, mountPath: /identity, subPathExpr: node-$(POD_INDEX), readOnly: true }
            - { name: swarm, mountPath: /swarm }
      containers:
        - name: member
          image: {{ include "concordat.image" (list $ "consensus-node") }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          {{- include "concordat.container" . | nindent 10 }}
          env:
            - *index
            - { name: NODE_ID, value: node-$(POD_INDEX) }
            {{- $own := dict "HTTP_PORT" "8002" "KEY_FILE" "/swarm/key.json" "NEXT_KEY_FILE" "/swarm/next-key.json" }}
            {{- /* JOIN only allows a member's key to be absent from the genesis, as it is after a join or a key rotation. */}}
            {{- $_ := set $own "JOIN" "true" }}
            {{- /* The member applies this only to a volume that it finds empty, so an upgrade deletes nothing. */}}
            {{- $_ := set $own "RETAIN_NEW_PERCENT" "70" }}
            {{- if .Values.identities.snapshotVolume }}
            {{- $_ := set $own "SNAPSHOT_FILE" "/snapshot/predecessor.snapshot" }}
            {{- end }}
            {{- if include "concordat.publishesApprovers" . }}
            {{- $_ := set $own "APPROVER_PORT" "8003" }}
            {{- end }}
            {{- include "concordat.env" (list $settings $own .Values.members.settings) | nindent 12 }}
          ports:
            - { name: http, containerPort: 8002 }
            {{- if include "concordat.publishesApprovers" . }}
            - { name: approvers, containerPort: 8003 }
            {{- end }}
          {{- include "concordat.probes" . | nindent 10 }}
          resources: {{- toYaml .Values.members.resources | nindent 12 }}
          volumeMounts:
            - { name: swarm, mountPath: /swarm }
            - { name: data, mountPath: /data }
            - { name: tmp, mountPath: /tmp }
            {{- if .Values.identities.snapshotVolume }}
            - { name: snapshot, mountPath: /snapshot, readOnly: true }
            {{- end }}
            {{- if not .Values.api.allowAnonymous }}
            - { name: tokens, mountPath: /etc/concordat, readOnly: true }
            {{- end }}
      volumes:
        # Each member mounts only its own directory of this volume, but the Kubernetes node can read all directories.
        # Remove the keys from the Secrets once the members have copied them (see "Keys" in README.md).
        - name: identities
          projected:
            defaultMode: 0400
            sources:
              {{- range $index := until $count }}
              {{- $node := printf "node-%d" $index }}
              - secret:
                  name: {{ include "concordat.secret" (list $ $node) }}
                  items:
                    {{- range list "genesis.json" "nats.nk" "ca.pem" "tls.pem" "tls-key.pem" }}
                    - { key: {{ . }}, path: {{ $node }}/{{ . }} }
                    {{- end }}
              - secret:
                  name: {{ include "concordat.secret" (list $ $node) }}
                  optional: true
                  items:
                    - { key: key.json, path: {{ $node }}/key.json }
              {{- end }}
        - name: tmp
          emptyDir: { sizeLimit: 256Mi }
        {{- if .Values.identities.snapshotVolume }}
        - {{ merge (dict "name" "snapshot") .Values.identities.snapshotVolume | toJson }}
        {{- end }}
        {{- if not .Values.api.allowAnonymous }}
        - {{- include "concordat.tokensVolume" $ | nindent 10 }}
        {{- end }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: swarm
      spec: {{- include "concordat.claim" (list $ .Values.members.keyStorage) | nindent 8 }}
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec: {{- include "concordat.claim" (list $ .Values.members.storage) | nindent 8 }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  labels: {{- include "concordat.labels" (list $ "member") | nindent 4 }}
spec:
  # Allow at most f evictions, so that the remaining members form a quorum. Members added after the genesis do not raise
  # f here, because they may not be voting yet.
  maxUnavailable: {{ include "concordat.faults" . }}
  selector:
    matchLabels: {{- include "concordat.selector" (list $ "member") | nindent 6 }}
---
# Gives each pod a DNS name, so that operators can reach a specific member even if it is not ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-members
  labels: {{- include "concordat.labels" (list $ "member") | nindent 4 }}
    concordat/scraped: 'true'
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "concordat.selector" (list $ "member") | nindent 4 }}
  ports:
    - { name: http, port: 8002, targetPort: http }
---
# The Service for clients without a context. It routes to any member that is ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{- include "concordat.labels" (list $ "member") | nindent 4 }}
spec:
  selector: {{- include "concordat.selector" (list $ "member") | nindent 4 }}
  ports:
    - { name: http, port: 8002, targetPort: http }
{{- range $index := until $count }}
---
# The address of one member, which its certificate and the contexts name. A client proves its key to each member.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-node-{{ $index }}
  labels: {{- include "concordat.labels" (list $ "member") | nindent 4 }}
spec:
  # Clients fail over by themselves, and a member without a quorum still serves snapshots.
  publishNotReadyAddresses: true
  selector:
    {{- include "concordat.selector" (list $ "member") | nindent 4 }}
    apps.kubernetes.io/pod-index: {{ $index | quote }}
  ports:
    - { name: http, port: 8002, targetPort: http }
{{- end }}
