"""Reads a configuration file as the front end does."""

from pcmklog.parsers import config


def read(path, data):
    """The file as the front end reads it: the parser that wants it, and what that gives."""
    parser = config.find_parser(path, data[:65536])
    assert parser is not None, path
    return parser.settings(data)


def values(path, data):
    return {(s.file, s.path): s.value for s in read(path, data).settings}


def places(result):
    return [(error.line, error.column) for error in result.errors]


CLUSTER = b"""\
<?xml version="1.0"?>
<!-- made by hand -->
<cluster name="web" config_version="3">
  <cman two_node="1" expected_votes="1"/>
  <clusternodes>
    <clusternode name="node1" nodeid="1">
      <fence><method name="redirect"><device name="pcmk" port="node1"/></method></fence>
    </clusternode>
    <clusternode name="node2" nodeid="2" votes="2"/>
  </clusternodes>
  <fencedevices>
    <fencedevice name="pdu" agent="fence_pdu" passwd="mellon"/>
  </fencedevices>
</cluster>
"""

CIB = b"""\
<cib crm_feature_set="3.0.6" validate-with="pacemaker-1.2" epoch="7" num_updates="2" admin_epoch="0" dc-uuid="node1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="a" name="stonith-enabled" value="true"/>
        <nvpair id="b" name="cluster-infrastructure" value="openais"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="node1" uname="node1" type="normal"/>
      <node id="node2" uname="node2" type="normal">
        <instance_attributes id="n"><nvpair id="c" name="standby" value="on"/></instance_attributes>
      </node>
    </nodes>
    <resources>
      <primitive id="pdu" class="stonith" type="fence_pdu">
        <instance_attributes id="p">
          <nvpair id="d" name="passwd" value="mellon"/>
          <nvpair id="e" name="pcmk_host_list" value="node1 node2"/>
        </instance_attributes>
      </primitive>
      <group id="web">
        <primitive id="vip" class="ocf" provider="heartbeat" type="IPaddr2">
          <meta_attributes id="m"><nvpair id="f" name="is-managed" value="false"/></meta_attributes>
          <operations>
            <op id="o" name="monitor" interval="10s">
              <meta_attributes id="q"><nvpair id="g" name="timeout" value="5"/></meta_attributes>
            </op>
          </operations>
        </primitive>
      </group>
    </resources>
    <rsc_defaults>
      <meta_attributes id="r"><nvpair id="h" name="resource-stickiness" value="100"/></meta_attributes>
    </rsc_defaults>
  </configuration>
  <status>
    <node_state id="node1" uname="node1" ha="active" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="node1"><lrm_resources>
        <lrm_resource id="vip" type="IPaddr2" class="ocf" provider="heartbeat">
          <lrm_rsc_op id="vip_last_0" operation="start" rc-code="0" interval="0" last-rc-change="1400000000"/>
        </lrm_resource>
      </lrm_resources></lrm>
    </node_state>
  </status>
</cib>
"""
