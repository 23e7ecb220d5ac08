{{- if .Values.serviceMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "waystation.name" . }}
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{ toJson .Values.serviceMonitor.labels }}
spec:
  selector:
    matchLabels: {{- include "waystation.nodeLabels" . | nindent 6 }}
  endpoints:
    - port: console
      scheme: https
      authorization:
        credentials: {name: {{ include "waystation.secret" . | quote }}, key: metrics-token}
      tlsConfig:
        {{- if .Values.tls.secretName }}
        serverName: {{ include "waystation.host" . }}
        ca: {secret: {name: {{ .Values.tls.secretName | quote }}, key: ca.crt}}
        {{- else }}
        # The cluster's own CA does not exist before the installation.
        insecureSkipVerify: true
        {{- end }}
      # The shipped alert rules expect these labels.
      relabelings:
        - {targetLabel: job, replacement: waystation}
        - {targetLabel: cluster, replacement: "{{ .Release.Namespace }}/{{ .Release.Name }}"}
        - {targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
{{- end }}
