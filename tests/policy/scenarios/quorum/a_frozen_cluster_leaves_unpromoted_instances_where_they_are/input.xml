<!-- There is no quorum, and what runs goes on. The clone is told not to be promoted, which it is not. -->
<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="0" crm_feature_set="3.16.1" dc-uuid="alpha">
  <configuration>
    <crm_config>
      <cluster_property_set id="options">
        <nvpair id="options-stonith-enabled" name="stonith-enabled" value="false"/>
        <nvpair id="options-no-quorum-policy" name="no-quorum-policy" value="freeze"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="alpha" uname="alpha"/>
      <node id="beta" uname="beta"/>
    </nodes>
    <resources>
      <clone id="pair">
        <meta_attributes id="pair-meta">
          <nvpair id="pair-promotable" name="promotable" value="true"/>
          <nvpair id="pair-unique" name="globally-unique" value="true"/>
          <nvpair id="pair-role" name="target-role" value="Unpromoted"/>
        </meta_attributes>
        <primitive id="db" class="ocf" provider="test" type="Stateful"/>
      </clone>
    </resources>
    <constraints/>
  </configuration>
  <status>
    <node_state id="alpha" uname="alpha" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="alpha">
        <lrm_resources>
          <lrm_resource id="db:0" class="ocf" provider="test" type="Stateful">
            <lrm_rsc_op id="db:0_last_0" operation_key="db:0_start_0" operation="start" crm_feature_set="3.16.1" transition-key="1:1:0:00000000-0000-0000-0000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-0000-0000-000000000000" call-id="1" rc-code="0" op-status="0" interval="0" last-rc-change="1700000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="beta" uname="beta" in_ccm="false" crmd="offline" join="down" expected="down"/>
  </status>
</cib>
