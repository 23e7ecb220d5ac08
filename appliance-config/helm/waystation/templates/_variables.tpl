{{/* The variables that the chart sets, in order. */}}
{{- define "waystation.ownVariables" -}}
{{- $name := include "waystation.name" . -}}
{{- $domain := include "waystation.domain" . -}}
{{- $balancer := printf "%s-master.%s" $name $domain -}}
- name: WAYSTATION_NODE_ID
  valueFrom: {fieldRef: {fieldPath: metadata.name}}
# Empty, and so the default zone, unless Kubernetes copies the machine's label to its pods.
- name: WAYSTATION_NODE_ZONE
  valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
- name: WAYSTATION_ADVERTISED_ADDRESS
  value: $(WAYSTATION_NODE_ID).{{ include "waystation.nodeDomain" . }}
- name: WAYSTATION_CLUSTER_NODES
  value: {{ include "waystation.eachNode" (dict "root" . "pattern" "NODE@HOST:10913" "separator" ",") }}
- name: WAYSTATION_NAMESERVER_LIST
  value: {{ include "waystation.eachNode" (dict "root" . "pattern" "HOST:9876" "separator" ",") }}
- name: WAYSTATION_BROKER_GROUPS
  value: g1@{{ include "waystation.eachNode" (dict "root" . "pattern" "NODE" "separator" "+") }}
- {name: WAYSTATION_BROKER_STRATEGY, value: sync}
- {name: WAYSTATION_TLS_MODE, value: {{ .Values.tls.mode }}}
{{- if .Values.tls.secretName }}
- {name: WAYSTATION_TLS_CERTIFICATE, value: /run/waystation/tls/tls.crt}
- {name: WAYSTATION_TLS_KEY, value: /run/waystation/tls/tls.key}
{{- if include "waystation.unlessFalse" .Values.tls.verifyNodes }}
- {name: WAYSTATION_TLS_TRUST, value: /run/waystation/tls/ca.crt}
{{- end }}
{{- else }}
- name: WAYSTATION_TLS_HOSTS
  value: {{ $name }},{{ $name }}.{{ .Release.Namespace }},{{ $name }}.{{ .Release.Namespace }}.svc,{{ $name }}.{{ $domain }},{{ $balancer }},{{ $name }}-console.{{ $domain }}
{{- end }}
- {name: WAYSTATION_CLUSTER_SECRET_FILE, value: /run/waystation/secret/cluster-secret}
- {name: WAYSTATION_METRICS_TOKEN_FILE, value: /run/waystation/secret/metrics-token}
- {name: WAYSTATION_ADMIN_PASSWORD_FILE, value: /run/waystation/secret/admin-password}
- {name: WAYSTATION_CLIENT_SECRET_KEY_FILE, value: /run/waystation/secret/client-secret-key}
- {name: WAYSTATION_CLIENT_ACCESS_KEY, value: {{ .Values.accessKey | quote }}}
- {name: WAYSTATION_CLUSTER_FAILURE_DETECTION_MS, value: {{ .Values.failureDetectionMs | int | quote }}}
- {name: WAYSTATION_TRUSTED_PROXIES, value: {{ .Values.trustedProxies | quote }}}
{{- if .Values.loadBalancer.enabled }}
- {name: WAYSTATION_PUBLISHED_ADDRESS, value: "{{ $balancer }}:10911"}
{{- end }}
{{- end }}

{{/* All variables of a node, as a JSON array. One in .Values.env takes the place of the chart's, also with or without _FILE. */}}
{{- define "waystation.variables" -}}
{{- $given := dict -}}
{{- range $name, $value := .Values.env -}}
{{- $text := kindIs "float64" $value | ternary (int64 $value) $value | toString -}}
{{- $_ := set $given $name (dict "name" $name "value" $text) -}}
{{- end -}}
{{- $all := list -}}
{{- range $own := include "waystation.ownVariables" . | fromYamlArray -}}
{{- $base := trimSuffix "_FILE" $own.name -}}
{{- $variable := get $given $base | default (get $given (print $base "_FILE")) | default $own -}}
{{- $all = append $all $variable -}}
{{- $given = omit $given $variable.name -}}
{{- end -}}
{{- range $name, $variable := $given -}}
{{- $all = append $all $variable -}}
{{- end -}}
{{ toJson $all }}
{{- end }}
