<!-- The cloned group must run beside an instance of the first clone; alpha has room for the instance alone. -->
<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1" dc-uuid="alpha">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="o-stonith_enabled" name="stonith-enabled" value="false"/>
        <nvpair id="o-placement_strategy" name="placement-strategy" value="utilization"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="alpha" uname="alpha">
        <utilization id="alpha-u">
          <nvpair id="alpha-u-cpu" name="cpu" value="4"/>
        </utilization>
      </node>
      <node id="beta" uname="beta">
        <utilization id="beta-u">
          <nvpair id="beta-u-cpu" name="cpu" value="8"/>
        </utilization>
      </node>
    </nodes>
    <resources>
      <clone id="firsts">
        <meta_attributes id="firsts-m">
          <nvpair id="firsts-m-0" name="clone-max" value="1"/>
        </meta_attributes>
      <primitive id="first" class="ocf" provider="test" type="Agent">
              <utilization id="first-u">
          <nvpair id="first-u-cpu" name="cpu" value="2"/>
        </utilization>
      </primitive>
      </clone>
      <clone id="pairs">
        <meta_attributes id="pairs-m">
          <nvpair id="pairs-m-0" name="clone-max" value="1"/>
        </meta_attributes>
      <group id="pair">
      <primitive id="low" class="ocf" provider="test" type="Agent">
              <utilization id="low-u">
          <nvpair id="low-u-cpu" name="cpu" value="2"/>
        </utilization>
      </primitive>
      <primitive id="high" class="ocf" provider="test" type="Agent">
              <utilization id="high-u">
          <nvpair id="high-u-cpu" name="cpu" value="2"/>
        </utilization>
      </primitive>
      </group>
      </clone>
    </resources>
    <constraints>
      <rsc_colocation id="c" rsc="pairs" with-rsc="firsts" score="INFINITY"/>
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
