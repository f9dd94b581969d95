{{/* Renders an Ingress. Arguments: (list $ NAME VALUES ROUTES), where each route is (list PATH SERVICE PORT). */}}
{{- define "concordat.ingress" -}}
{{- $values := index . 2 -}}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ index . 1 }}
  labels: {{- include "concordat.labels" (list (first .) "member") | nindent 4 }}
  {{- with $values.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- with $values.className }}
  ingressClassName: {{ . }}
  {{- end }}
  {{- if $values.tlsSecretName }}
  tls:
    - hosts: [{{ $values.host | quote }}]
      secretName: {{ $values.tlsSecretName }}
  {{- end }}
  rules:
    - host: {{ $values.host | quote }}
      http:
        paths:
          {{- range index . 3 }}
          - path: {{ first . }}
            pathType: Prefix
            backend:
              service:
                name: {{ index . 1 }}
                port: { name: {{ last . }} }
          {{- end }}
{{- end }}

{{- $name := include "concordat.name" . }}
{{- $member := include "concordat.approverMember" . }}
{{- if .Values.api.ingress.enabled }}
{{- $one := printf "%s-%s" $name $member }}
---
# Only the member that issued an invitation or a session accepts it, so the approvers' paths go to that member.
{{ include "concordat.ingress" (list $ $name .Values.api.ingress (list (list "/approve" $one "http") (list "/api/v1/approver" $one "http") (list "/" $name "http"))) }}
{{- end }}

{{- if include "concordat.publishesApprovers" . }}
{{- $page := printf "%s-approvers" $name }}
{{- $scheme := include "concordat.scheme" . }}
{{- if include "concordat.hasApproverIngress" . }}
{{- $ingress := deepCopy .Values.approverPage.ingress }}
{{- if and .Values.api.ingress.enabled (eq $ingress.host .Values.api.ingress.host) }}
{{- fail "approverPage.ingress.host equals api.ingress.host: give the page its own host name, or disable api.ingress" }}
{{- end }}
{{- $nginx := dict "nginx.ingress.kubernetes.io/backend-protocol" $scheme "nginx.ingress.kubernetes.io/enable-access-log" "false" "nginx.ingress.kubernetes.io/limit-rps" "20" "nginx.ingress.kubernetes.io/limit-burst-multiplier" "10" "nginx.ingress.kubernetes.io/proxy-body-size" "64k" }}
{{- $_ := set $ingress "annotations" (merge ($ingress.annotations | default dict) $nginx) }}
---
{{ include "concordat.ingress" (list $ $page $ingress (list (list "/approve" $page (lower $scheme)) (list "/api/v1/approver" $page (lower $scheme)))) }}
{{- end }}
---
# The member serves nothing but the page on this port, however the ingress controller interprets paths.
apiVersion: v1
kind: Service
metadata:
  name: {{ $page }}
  labels: {{- include "concordat.labels" (list $ "member") | nindent 4 }}
  {{- with .Values.approverPage.serviceAnnotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  selector:
    {{- include "concordat.selector" (list $ "member") | nindent 4 }}
    apps.kubernetes.io/pod-index: {{ trimPrefix "node-" $member | quote }}
  ports:
    - { name: {{ lower $scheme }}, appProtocol: {{ lower $scheme }}, port: 8003, targetPort: approvers }
{{- end }}
