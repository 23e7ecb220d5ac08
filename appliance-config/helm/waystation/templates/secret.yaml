{{- if not .Values.existingSecret }}
{{- $kept := (lookup "v1" "Secret" .Release.Namespace (include "waystation.name" .)).data | default dict }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "waystation.name" . }}
  namespace: {{ $.Release.Namespace | quote }}
  annotations:
    # The volumes outlast an uninstallation, and are useless without these values.
    helm.sh/resource-policy: keep
data:
  {{- range list "admin-password" "cluster-secret" "client-secret-key" "metrics-token" }}
  {{ . }}: {{ get $kept . | default (randAlphaNum 32 | b64enc) | quote }}
  {{- end }}
{{- end }}
