<!-- Both of the first set come before both of the second, in any order among themselves. -->
<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1" crm_feature_set="3.16.1" dc-uuid="alpha">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-stonith-enabled" name="stonith-enabled" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="alpha" uname="alpha"/>
      <node id="beta" uname="beta"/>
    </nodes>
    <resources>
      <primitive id="one" class="ocf" provider="test" type="Agent"/>
      <primitive id="two" class="ocf" provider="test" type="Agent"/>
      <primitive id="three" class="ocf" provider="test" type="Agent"/>
      <primitive id="four" class="ocf" provider="test" type="Agent"/>
    </resources>
    <constraints>
      <rsc_order id="o" kind="Mandatory"><resource_set id="s" sequential="false"><resource_ref id="one"/><resource_ref id="two"/></resource_set><resource_set id="t" sequential="false"><resource_ref id="three"/><resource_ref id="four"/></resource_set></rsc_order>
      <rsc_location id="a" rsc="one" node="alpha" score="10"/>
      <rsc_location id="b" rsc="two" node="beta" score="10"/>
      <rsc_location id="c" rsc="three" node="alpha" score="10"/>
      <rsc_location id="d" rsc="four" node="beta" score="10"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="alpha" uname="alpha" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="alpha">
        <lrm_resources>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="beta" uname="beta" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="beta">
        <lrm_resources>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
