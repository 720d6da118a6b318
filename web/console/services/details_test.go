package services

import (
	"testing"

	"github.com/nacre-server/nacre/views/i18n"
)

func TestInstanceDetailsAreTranslated(t *testing.T) {
	en, zh := i18n.For("en", ""), i18n.For("zh-CN", "")
	for said, want := range map[string]string{
		"no heartbeat for 15 s":                                     "15 秒没有心跳",
		"connection closed: the connection ended":                   "因连接中断",
		"connection closed: the client came again":                  "连接已关闭：客户端重新连接",
		"connection closed: node 10.0.0.2:8848 owns the client now": "连接已关闭：客户端已迁移到节点 10.0.0.2:8848",
		"connection closed: the client went to another server":      "连接已关闭：客户端已切换到其他服务器",
		"connection closed: the client stopped polling":             "连接已关闭：客户端停止轮询",
		"the client came again":                                     "客户端重新连接",
		"its node no longer knows the client":                       "客户端已不在原节点上",
		"deregistered on another node":                              "已在其他节点注销",
		"another service registered at its address":                 "其他服务已在该地址注册",
		"its node n2 is down, and it did not come to another":       "节点 n2 已宕机，且客户端没有重新连接",
		"one of two registrations ended (its node n2 is down, and it did not come to another); that of 1_10.0.0.1_5 is shown": "两个注册之一已结束（节点 n2 已宕机，且客户端没有重新连接），现显示 1_10.0.0.1_5 的注册",
		"one of two registrations ended (no heartbeat for 30 s); that of c is shown":                                          "两个注册之一已结束（30 秒没有心跳），现显示 c 的注册",
		"healthy true → false, weight 1 → 2, +healthy true → false=x, deregistered":                                           "健康 → 不健康, 权重 1 → 2, +healthy true → false=x, deregistered",
		"healthy false → true, enabled true → false":                                                                          "不健康 → 健康, 在线 → 已下线",
		"another instanceId":                    "实例 ID 已改变",
		"offline, weight 2, 3 keys of metadata": "已下线, 权重 2, 元数据 3 项",
	} {
		if got := translateDetail(zh, said); got != want {
			t.Errorf("%q is worded %q, want %q", said, got, want)
		}
		if got := translateDetail(en, said); got == "" {
			t.Errorf("%q is not worded in English", said)
		}
	}
	const ended = "one of two registrations ended (deregistered); showing the one by c"
	if got := translateDetail(en, "one of two registrations ended (deregistered); that of c is shown"); got != ended {
		t.Errorf("%q", got)
	}
}
