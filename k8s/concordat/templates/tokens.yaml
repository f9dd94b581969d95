{{- $name := include "concordat.tokensName" . }}
{{- if and .Values.api.allowAnonymous .Values.api.tokens }}
{{- fail "api.allowAnonymous is true, so api.tokens would have no effect: remove one of them" }}
{{- end }}
{{- if not (or .Values.api.allowAnonymous .Values.api.tokens (include "concordat.generatesTokens" .)) }}
{{- fail "api.generateTokens is false, and api.tokens is empty: list your tokens, or set api.allowAnonymous=true to serve every caller" }}
{{- end }}
{{- with .Values.api.tokens }}
# This is a ConfigMap because it contains only digests of the tokens, which are not secret.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  labels: {{- include "concordat.labels" (list $ "common") | nindent 4 }}
data:
  tokens.json: {{ toJson . | quote }}
{{- end }}
{{- if include "concordat.generatesTokens" . }}
{{- $account := "/var/run/secrets/kubernetes.io/serviceaccount" }}
{{- $labels := include "concordat.selector" (list $ "tokens") | fromYaml }}
---
{{ include "concordat.secretsJob" (list $ "tokens" "pre-install,pre-upgrade" list) }}
      containers:
        - name: tokens
          image: {{ include "concordat.image" (list $ "cli") }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: [node, -e]
          args:
            - {{ .Files.Get "files/create-tokens.cjs" | toJson }}
          {{- include "concordat.container" . | nindent 10 }}
          env:
            - name: SECRET_METADATA
              value: {{ dict "name" $name "namespace" .Release.Namespace "labels" $labels | toJson | quote }}
            - { name: ACCOUNT_TOKEN_FILE, value: {{ $account }}/token }
            - { name: NODE_EXTRA_CA_CERTS, value: {{ $account }}/ca.crt }
            # Some clusters add proxy variables to every pod.
            - { name: no_proxy, value: '*' }
          resources:
            requests: { cpu: 50m, memory: 64Mi }
            limits: { memory: 256Mi }
{{- end }}
