#!/bin/sh
# Runs every end-to-end test against bin/nacre: each e2e/*.sh, then the browser tests. A script ends
# with 77 when it can't run here, and says why. If any test was skipped, this script fails.
set -u
cd "$(dirname "$0")/.." || exit 1
NACRE=$PWD/bin/nacre
export NACRE
# Tests register addresses that they made up: no probe may leave the machine.
export NACRE_PROBE_NETWORKS=127.0.0.0/8,::1
failed=0
mkdir -p .cache
: >.cache/e2e-skipped.txt
skip() {
	echo "SKIPPED $1: $2" | tee -a .cache/e2e-skipped.txt
	echo "FAILED to run $1" >&2
	failed=1
}
for script in e2e/*.sh; do
	[ -e "$script" ] || continue
	echo "== $script"
	sh "$script"
	case $? in
	0) ;;
	77) skip "$script" "it says that it can't run here, see above" ;;
	*)
		echo "FAILED $script" >&2
		failed=1
		;;
	esac
done
chromium=${CHROMIUM:-/usr/bin/chromium-headless-shell}
if [ ! -x "$chromium" ]; then
	skip "browser tests" "$chromium is not there (apt-get install chromium-headless-shell)"
elif [ ! -x node_modules/.bin/playwright ]; then
	skip "browser tests" "node modules are not installed (npm ci)"
else
	echo "== browser"
	CHROMIUM=$chromium node_modules/.bin/playwright test -c e2e/console || failed=1
	[ -x /usr/sbin/slapd ] || skip "the browser test of LDAP" "slapd is not there (apt-get install slapd)"
	[ -x .cache/nginx/usr/sbin/nginx ] || skip "the browser tests behind a proxy" "nginx is not there (scripts/setup.sh e2e)"
fi
exit $failed
