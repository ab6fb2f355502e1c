<!-- x would fit on n1 only in place of b, which cannot leave the unmanaged a. -->
<cib validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="o">
        <nvpair id="o1" name="stonith-enabled" value="false"/>
        <nvpair id="o2" name="placement-strategy" value="utilization"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="n1">
        <utilization id="n1u">
          <nvpair id="n1c" name="cpu" value="2"/>
        </utilization>
      </node>
      <node id="2" uname="n2">
        <utilization id="n2u">
          <nvpair id="n2c" name="cpu" value="2"/>
        </utilization>
      </node>
    </nodes>
    <resources>
      <primitive id="x" class="ocf" provider="heartbeat" type="Dummy">
        <meta_attributes id="xm">
          <nvpair id="xresource-stickiness" name="resource-stickiness" value="100"/>
        </meta_attributes>
        <utilization id="xu">
          <nvpair id="xuc" name="cpu" value="1"/>
        </utilization>
      </primitive>
      <group id="g">
        <primitive id="a" class="ocf" provider="heartbeat" type="Dummy">
          <meta_attributes id="am">
            <nvpair id="ais-managed" name="is-managed" value="false"/>
          </meta_attributes>
          <utilization id="au">
            <nvpair id="auc" name="cpu" value="1"/>
          </utilization>
        </primitive>
        <primitive id="b" class="ocf" provider="heartbeat" type="Dummy">
          <utilization id="bu">
            <nvpair id="buc" name="cpu" value="1"/>
          </utilization>
        </primitive>
      </group>
    </resources>
    <constraints>
      <rsc_location id="l" rsc="x" node="n1" score="500"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="a" class="ocf" provider="heartbeat" type="Dummy">
            <lrm_rsc_op id="a_last_0" operation_key="a_start_0" operation="start" call-id="2" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" rc-code="0" op-status="0" interval="0" transition-key="1:1:0:x" transition-magic="0:0;1:1:0:x"/>
          </lrm_resource>
          <lrm_resource id="b" class="ocf" provider="heartbeat" type="Dummy">
            <lrm_rsc_op id="b_last_0" operation_key="b_start_0" operation="start" call-id="2" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" rc-code="0" op-status="0" interval="0" transition-key="1:1:0:x" transition-magic="0:0;1:1:0:x"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="x" class="ocf" provider="heartbeat" type="Dummy">
            <lrm_rsc_op id="x_last_0" operation_key="x_start_0" operation="start" call-id="2" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" rc-code="0" op-status="0" interval="0" transition-key="1:1:0:x" transition-magic="0:0;1:1:0:x"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
