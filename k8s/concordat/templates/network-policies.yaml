{{- if .Values.networkPolicy.enabled }}
{{- $name := include "concordat.name" . }}
{{- $components := list "member" }}
{{- range $guard, $port := include "concordat.guardPorts" . | fromYaml }}
{{- if (get $.Values.guards $guard).enabled }}
{{- $components = append $components $guard }}
{{- end }}
{{- end }}
# Members and guards may connect to the broker, and accept connections only on their HTTP ports.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}
  labels: {{- include "concordat.labels" (list $ "common") | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: concordat
      app.kubernetes.io/instance: {{ .Release.Name | quote }}
    matchExpressions:
      - { key: app.kubernetes.io/component, operator: In, values: {{ toJson $components }} }
  policyTypes: [Ingress, Egress]
  ingress:
    - ports:
        - port: http
      from:
        # Allow the orchestrator, which forwards the live page's connections, and the `helm test` pod.
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: concordat
              app.kubernetes.io/instance: {{ .Release.Name | quote }}
        - podSelector:
            matchLabels:
              concordat/client-of: {{ .Release.Name | quote }}
        {{- range .Values.networkPolicy.apiFrom }}
        - namespaceSelector:
            matchLabels: {{- toYaml . | nindent 14 }}
        {{- end }}
        {{- /* The metrics share their port with the API, so only the tokens keep Prometheus from the data. */}}
        {{- range .Values.networkPolicy.metricsFrom }}
        {{- if not $.Values.api.allowAnonymous }}
        - namespaceSelector:
            matchLabels: {{- toYaml . | nindent 14 }}
        {{- else if and $.Values.monitoring.enabled (not (has . $.Values.networkPolicy.apiFrom)) }}
        {{- fail (printf "with api.allowAnonymous, the namespaces %s could use the whole API: move them from networkPolicy.metricsFrom to networkPolicy.apiFrom, or require tokens" (toJson .)) }}
        {{- end }}
        {{- end }}
  egress:
    {{- include "concordat.dnsEgress" . | nindent 4 }}
    {{- if .Values.nats.externalUrl }}
    - ports:
        {{- range splitList "," .Values.nats.externalUrl }}
        - port: {{ regexFind ":[0-9]+$" (trim .) | trimPrefix ":" | default "4222" | int }}
        {{- end }}
    {{- else }}
    - ports:
        - port: 4222
      to:
        - podSelector:
            matchLabels: {{- include "concordat.selector" (list $ "nats") | nindent 14 }}
    {{- end }}
    {{- if .Values.guards.orchestrator.enabled }}
    # The orchestrator forwards browsers' WebSocket connections to the members.
    - ports:
        - port: 8002
      to:
        - podSelector:
            matchLabels: {{- include "concordat.selector" (list $ "member") | nindent 14 }}
    {{- end }}
{{- if include "concordat.publishesApprovers" . }}
---
# The approvers' page is public, so an ingress controller can reach its port from anywhere, but not the API.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}-approvers
  labels: {{- include "concordat.labels" (list $ "member") | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "concordat.selector" (list $ "member") | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - ports:
        - port: approvers
{{- end }}
{{- if not .Values.nats.externalUrl }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}-nats
  labels: {{- include "concordat.labels" (list $ "nats") | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "concordat.selector" (list $ "nats") | nindent 6 }}
  policyTypes: [Ingress, Egress]
  ingress:
    - ports:
        - port: clients
      from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: concordat
              app.kubernetes.io/instance: {{ .Release.Name | quote }}
        - podSelector:
            matchLabels:
              concordat/client-of: {{ .Release.Name | quote }}
        {{- range .Values.networkPolicy.apiFrom }}
        - namespaceSelector:
            matchLabels: {{- toYaml . | nindent 14 }}
        {{- end }}
    - ports:
        - port: cluster
      from:
        - podSelector:
            matchLabels: {{- include "concordat.selector" (list $ "nats") | nindent 14 }}
  egress:
    {{- include "concordat.dnsEgress" . | nindent 4 }}
    - ports:
        - port: 6222
      to:
        - podSelector:
            matchLabels: {{- include "concordat.selector" (list $ "nats") | nindent 14 }}
{{- end }}
{{- end }}
