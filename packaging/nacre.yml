# Settings of the Nacre server, one "name: value" per line. "man nacre-serve" lists all of them.
# Check this file:  nacre config check --config /etc/nacre/nacre.yml
# Apply changes:    systemctl restart nacre

# The service may write only to these folders. For another one, run "systemctl edit nacre" and add
#   [Service]
#   ReadWritePaths=/another/folder
data-dir: /var/lib/nacre
backup-dir: /var/backups/nacre

# By default, only this machine can connect. For all machines, use the next line.
#http-addr: 0.0.0.0:8848

# Applications must log in. If only this machine connects, the next line lets all its users and programs in without a login.
#auth: off

# /usr/share/nacre/nacre.yml has the settings for a cluster of three nodes with TLS and encryption.
