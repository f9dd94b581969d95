{{- $name := include "concordat.name" . }}
{{- $ports := include "concordat.guardPorts" . | fromYaml }}
{{- range $guard, $port := $ports }}
{{- $values := get $.Values.guards $guard }}
{{- if $values.enabled }}
{{- $hasKey := ne $guard "validator" }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}-{{ $guard }}
  labels: {{- include "concordat.labels" (list $ $guard) | nindent 4 }}
spec:
  replicas: 1
  # Stop the old pod first, so that two pods never run with the same identity.
  strategy:
    type: Recreate
  selector:
    matchLabels: {{- include "concordat.selector" (list $ $guard) | nindent 6 }}
  template:
    metadata:
      labels: {{- include "concordat.labels" (list $ $guard) | nindent 8 }}
      {{- if $.Values.api.tokens }}
      annotations:
        concordat/tokens: {{ $.Values.api.tokens | toJson | sha256sum | quote }}
      {{- end }}
    spec:
      {{- include "concordat.pod" $ | nindent 6 }}
      {{- $settings := include "concordat.settings" $ | fromYaml }}
      terminationGracePeriodSeconds: {{ include "concordat.graceSeconds" (list 30 $settings $values.settings) }}
      initContainers:
        - {{- include "concordat.takeIdentity" (list $ $guard) | nindent 10 }}
          env:
            - { name: IDENTITY_FROM, value: /identity }
            - { name: IDENTITY_TO, value: /swarm }
            - { name: IDENTITY_HAS_KEY, value: {{ $hasKey | quote }} }
          volumeMounts:
            - { name: identity, mountPath: /identity, readOnly: true }
            - { name: swarm, mountPath: /swarm }
      containers:
        - name: {{ $guard }}
          image: {{ include "concordat.image" (list $ $guard) }}
          imagePullPolicy: {{ $.Values.image.pullPolicy }}
          {{- include "concordat.container" $ | nindent 10 }}
          env:
            {{- $own := dict "HTTP_PORT" $port }}
            {{- if $hasKey }}
            {{- $own = merge $own (dict "KEY_FILE" "/swarm/key.json" "APPOINTMENT_FILE" "/swarm/appointment.json") }}
            {{- else }}
            {{- $_ := set $own "NODE_ID" $guard }}
            {{- end }}
            {{- if eq $guard "orchestrator" }}
            {{- /* The orchestrator forwards the live page's WebSocket connections to the members. */}}
            {{- $_ := set $own "PAGE_URLS" (printf "%s://%s:8002" (include "concordat.scheme" $ | lower) $name) }}
            {{- $_ := set $own "NODE_EXTRA_CA_CERTS" "/swarm/ca.pem" }}
            {{- end }}
            {{- include "concordat.env" (list $settings $own $values.settings) | nindent 12 }}
          ports:
            - { name: http, containerPort: {{ $port }} }
          {{- include "concordat.probes" $ | nindent 10 }}
          resources: {{- toYaml $values.resources | nindent 12 }}
          volumeMounts:
            - { name: swarm, mountPath: /swarm }
            - { name: data, mountPath: /data }
            - { name: tmp, mountPath: /tmp }
            {{- if not $.Values.api.allowAnonymous }}
            - { name: tokens, mountPath: /etc/concordat, readOnly: true }
            {{- end }}
      volumes:
        - name: identity
          secret:
            secretName: {{ include "concordat.secret" (list $ $guard) }}
            defaultMode: 0400
        - name: swarm
          emptyDir: { medium: Memory, sizeLimit: 4Mi }
        - name: tmp
          emptyDir: { sizeLimit: 64Mi }
        - name: data
          {{- if $values.storage }}
          persistentVolumeClaim:
            claimName: {{ $name }}-{{ $guard }}
          {{- else }}
          emptyDir: { sizeLimit: 64Mi }
          {{- end }}
        {{- if not $.Values.api.allowAnonymous }}
        - {{- include "concordat.tokensVolume" $ | nindent 10 }}
        {{- end }}
{{- if $values.storage }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ $name }}-{{ $guard }}
  labels: {{- include "concordat.labels" (list $ $guard) | nindent 4 }}
  annotations:
    # Keep the guard's data, such as the audit log, when the release is uninstalled.
    helm.sh/resource-policy: keep
spec: {{- include "concordat.claim" (list $ $values.storage) | nindent 2 }}
{{- end }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-{{ $guard }}
  labels: {{- include "concordat.labels" (list $ $guard) | nindent 4 }}
    concordat/scraped: 'true'
spec:
  selector: {{- include "concordat.selector" (list $ $guard) | nindent 4 }}
  ports:
    - { name: http, port: {{ $port }}, targetPort: http }
{{- end }}
{{- end }}
