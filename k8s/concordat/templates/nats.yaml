{{- if not .Values.nats.externalUrl }}
{{- $name := printf "%s-nats" (include "concordat.name" .) }}
{{- $servers := int .Values.nats.servers }}
{{- include "concordat.sameClaim" (list $ $name "data" "nats.storage" .Values.nats.storage) }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "concordat.labels" (list $ "nats") | nindent 4 }}
spec:
  replicas: {{ $servers }}
  serviceName: {{ $name }}
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
  minReadySeconds: 10
  selector:
    matchLabels: {{- include "concordat.selector" (list $ "nats") | nindent 6 }}
  template:
    metadata:
      labels: {{- include "concordat.labels" (list $ "nats") | nindent 8 }}
    spec:
      {{- include "concordat.pod" . | nindent 6 }}
      terminationGracePeriodSeconds: 60
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {{- include "concordat.selector" (list $ "nats") | nindent 20 }}
      initContainers:
        # The Secret has the permissions of the release that created it. A new image restarts the servers with its own.
        - name: permissions
          image: {{ include "concordat.image" (list $ "cli") }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args: [setup, nats-config, --update=/etc/nats/nats-server.conf, --out=/config/nats-server.conf]
          {{- include "concordat.container" . | nindent 10 }}
          env: &pod-name
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
          resources:
            requests: { cpu: 10m, memory: 96Mi }
            limits: { memory: 256Mi }
          volumeMounts:
            - { name: identities, mountPath: /etc/nats, subPathExpr: $(POD_NAME), readOnly: true }
            - { name: config, mountPath: /config }
      containers:
        - name: nats
          image: {{ .Values.nats.image }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          # nats-server.conf uses relative paths for the files of its Secret.
          workingDir: /etc/nats
          args: [--config, /config/nats-server.conf]
          {{- include "concordat.container" . | nindent 10 }}
          env: *pod-name
          ports:
            - { name: clients, containerPort: 4222 }
            - { name: cluster, containerPort: 6222 }
            - { name: monitoring, containerPort: 8222 }
          startupProbe:
            httpGet: { path: /healthz, port: monitoring }
            periodSeconds: 2
            failureThreshold: 90
          livenessProbe:
            httpGet: { path: '/healthz?js-server-only=true', port: monitoring }
            periodSeconds: 30
            timeoutSeconds: 5
          readinessProbe:
            httpGet: { path: '/healthz?js-server-only=true', port: monitoring }
            periodSeconds: 5
          resources: {{- toYaml .Values.nats.resources | nindent 12 }}
          volumeMounts:
            - { name: identities, mountPath: /etc/nats, subPathExpr: $(POD_NAME), readOnly: true }
            - { name: config, mountPath: /config, readOnly: true }
            - { name: data, mountPath: /data }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - name: identities
          projected:
            defaultMode: 0440
            sources:
              {{- range $index := until $servers }}
              {{- $server := printf "%s-%d" $name $index }}
              - secret:
                  name: {{ include "concordat.secret" (list $ $server) }}
                  items:
                    {{- range list "nats-server.conf" "ca.pem" "tls.pem" "tls-key.pem" }}
                    - { key: {{ . }}, path: {{ $server }}/{{ . }} }
                    {{- end }}
              {{- end }}
        - name: config
          emptyDir: { sizeLimit: 16Mi }
        - name: tmp
          emptyDir: { sizeLimit: 64Mi }
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec: {{- include "concordat.claim" (list $ .Values.nats.storage) | nindent 8 }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  labels: {{- include "concordat.labels" (list $ "nats") | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "concordat.selector" (list $ "nats") | nindent 6 }}
{{- range $index := until $servers }}
---
# Gives each NATS server a host name without dots. The server's TLS certificate and Secret use the same name.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-{{ $index }}
  labels: {{- include "concordat.labels" (list $ "nats") | nindent 4 }}
spec:
  clusterIP: None
  # The NATS servers must be able to connect to each other before they are ready.
  publishNotReadyAddresses: true
  selector:
    {{- include "concordat.selector" (list $ "nats") | nindent 4 }}
    apps.kubernetes.io/pod-index: {{ $index | quote }}
  ports:
    - { name: clients, port: 4222, targetPort: clients }
    - { name: cluster, port: 6222, targetPort: cluster }
{{- end }}
{{- end }}
