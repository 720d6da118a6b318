# shellcheck shell=bash
# Follows docs/single-server.md with the real deb or image. test.sh sources this file in its own namespaces.
# The page's commands run unchanged, except that passwords come from standard input instead of a terminal.

page=$PWD/docs/single-server.md
admin_password=single-server-$SRANDOM
app_password=application-$SRANDOM

# block HEADING N prints the commands of the Nth block below a heading of the page.
block() {
	awk -v heading="$1" -v wanted="$2" '
		inside && /^```$/ { inside = 0; next }
		inside { if (here && n == wanted) { print; found = 1 }; next }
		/^#+ / { sub(/^#+ /, ""); here = $0 == heading }
		/^```sh/ { inside = 1; n += here }
		END { exit !found }' "$page"
}

# as_reader SCRIPT runs commands in a new shell of the page's reader, and keeps their output in $work/output.
as_reader() {
	mkdir -p $work/reader
	env --chdir="$files" HOME=$work/reader JOURNAL=$work/log no_proxy='*' bash -eo pipefail -c "$1" >$work/output 2>&1 ||
		fail "single-server.md: $1"$'\n'"$(cat $work/output)"
}

# follow HEADING N runs a block. Its placeholder FILE stands for $backup.
follow() {
	local script
	script=$(block "$1" "$2") || fail "single-server.md has no block $2 below \"$1\""
	as_reader "${script//restore FILE/restore ${backup:-}}"
}

printed() { grep -qF "$1" $work/output || fail "single-server.md: expected \"$1\" in:"$'\n'"$(cat $work/output)"; }

# setup_secret prints the last part of the setup link that the last block printed.
setup_secret() { sed -n 's|.*/console/setup/\([A-Za-z0-9_-]*\).*|\1|p' $work/output; }

# open_setup_link creates the administrator with the link that the last block printed, as a browser does.
open_setup_link() {
	local link entry browser=(curl -fsS --noproxy '*' -b "$work/cookies" -c "$work/cookies")
	link=$url/console/setup/$(setup_secret)
	entry=$("${browser[@]}" "$link" | sed -n 's/.*name="entry" value="\([^"]*\)".*/\1/p')
	"${browser[@]}" -o /dev/null "$link" -d "entry=$entry&username=nacos&password=$admin_password&again=$admin_password"
}

# application_gets STATUS [CURL OPTIONS] reads the page's configuration as an application, into $work/output.
application_gets() {
	local status
	status=$(curl -sS --noproxy '*' -o $work/output -w '%{http_code}' "${@:2}" "$url/nacos/v1/cs/configs?tenant=prod&group=DEFAULT_GROUP&dataId=orders.yml")
	[ "$status" = "$1" ] || fail "single-server.md: an application got status $status instead of $1: $(cat $work/output)"
}

expect_restored() {
	application_gets 200 -u "orders:$app_password"
	printed 'currency: EUR'
}

# follow_single_server HEADING FOLDER LOSE WAY follows the page in one of its two ways. Later blocks of that way run in FOLDER.
# The function LOSE removes the server and its data. Where a section has a block for each way, WAY is the number of this one.
follow_single_server() {
	local backup login
	[ "$(grep -c '^```sh' "$page")" = 15 ] || fail "single-server.md has other blocks of commands than the 15 that this test knows"
	follow "$1" 1 </dev/null
	as_reader "cd $2; $(block "$1" 2)" </dev/null
	as_reader "cd $2; $(block "Encrypt the data" "$4")" </dev/null
	open_setup_link

	login=$(block "Create logins" 1)
	as_reader "$(head -n 1 <<<"$login")" <<<"$admin_password"
	as_reader "$(tail -n +2 <<<"$login")" <<<"$app_password"
	application_gets 403
	application_gets 200 -u "orders:$app_password"
	follow "Create logins" 2 </dev/null
	! grep -v '^ *ok ' $work/output | grep '^ ' || fail "single-server.md: nacre doctor says more than ok"

	follow "Back up" 1 </dev/null
	backup=$(grep -o -m 1 '/var/backups/nacre/[^ ]*\.gz' $work/output)
	as_reader 'nacre backups' </dev/null # it fails unless the server can read root's backup
	as_reader "nacre put -n prod orders.yml --content 'currency: ruined'" </dev/null
	follow Restore 1 </dev/null
	expect_restored

	follow "Files to keep elsewhere" 1 </dev/null
	rm -rf $work/elsewhere
	mkdir $work/elsewhere
	cp -r /var/backups/nacre $work/elsewhere/backups
	cp $work/reader/nacre-settings.tar.gz $work/elsewhere/
	"$3"
	rm -rf /var/backups/nacre /etc/nacre $work/reader
	mv $work/elsewhere $work/reader
	follow "On a new machine" "$4" </dev/null
	application_gets 503 -u "orders:$app_password"
	as_reader "cd $2; $(block "On a new machine" $(($4 + 2)) | sed "s|FILE|$backup|")" </dev/null
	printed 'The server now serves clients.'
	as_reader "$(head -n 1 <<<"$login")" <<<"$admin_password"
	expect_restored
	as_reader 'nacre secrets status' </dev/null
	printed '1 of 1 configurations and canaries are encrypted'
	"$3"
	rm -rf /etc/nacre
}

lose_package() {
	systemctl stop nacre
	run_dpkg --purge nacre
	: >$work/log
}

# test_single_server_package uses the rehearsal's stand-ins for systemd, which run the command of the installed unit.
test_single_server_package() {
	local tool
	forget_nacre
	: >$work/log
	for tool in systemctl journalctl; do
		touch /usr/bin/$tool
		mount --bind e2e/rehearsal/machine/$tool /usr/bin/$tool
	done
	mkdir -p /run/systemd/system # with it, the package starts its service
	JOURNAL=$work/log follow_single_server "From the package" . lose_package 1
	rm -r /run/systemd/system
	umount /usr/bin/{systemctl,journalctl}
	ok "$arch: one server in production from the deb, with logins, a restore in place and one on a new machine"
}

lose_compose() {
	as_reader "cd /opt/nacre; docker compose down --volumes; rm -r /opt/nacre /usr/local/bin/nacre" </dev/null
}

# test_single_server_compose needs the engine that test_docker has started.
test_single_server_compose() {
	has_compose || { missing "docs/single-server.md with Compose, because there is no Docker Compose" && return; }
	forget_nacre
	follow_single_server "With Compose" /opt/nacre lose_compose 2
	ok "$arch: one server in production with Compose, with logins, a restore in place and one on a new machine"
}
